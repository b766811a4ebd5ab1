package io.outboxcdc.client.inbox;

import io.outboxcdc.sql.TableName;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.sql.DataSource;

/** Builds an {@link InboxConsumer}. Not thread-safe. */
public final class InboxConsumerBuilder {

    final DataSource dataSource;
    final MessageHandler handler;
    final Map<String, Object> kafka = new LinkedHashMap<>();
    final Set<String> topics = new LinkedHashSet<>();
    Inbox inbox;
    RetryPolicy retry = RetryPolicy.forever();
    int workers = 1;
    boolean storeFirst;

    InboxConsumerBuilder(String consumer, DataSource dataSource, MessageHandler handler) {
        this.inbox = Inbox.of(consumer);
        this.dataSource = dataSource;
        this.handler = handler;
    }

    /** The inbox table; the default is {@code public.inbox}. */
    public InboxConsumerBuilder table(TableName table) {
        inbox = Inbox.of(inbox.consumer(), table);
        return this;
    }

    /** The topics to read. */
    public InboxConsumerBuilder topics(String... names) {
        topics.addAll(List.of(names));
        return this;
    }

    /** Sets a Kafka consumer property. Those that also apply to producers configure the dead-letter producer too. */
    public InboxConsumerBuilder kafka(String name, Object value) {
        kafka.put(name, value);
        return this;
    }

    /** Sets several properties, as {@link #kafka(String, Object)} does. */
    public InboxConsumerBuilder kafka(Map<String, ?> settings) {
        kafka.putAll(settings);
        return this;
    }

    /** The retry policy; the default is {@link RetryPolicy#forever()}. */
    public InboxConsumerBuilder retry(RetryPolicy policy) {
        retry = policy;
        return this;
    }

    /**
     * Stores every message in {@code inbox_message} and handles it on a worker thread. Slow handlers then do not delay
     * polling, and the number of partitions does not limit concurrency.
     */
    public InboxConsumerBuilder storeFirst() {
        storeFirst = true;
        return this;
    }

    /** The number of threads that handle stored messages; the default is 1. */
    public InboxConsumerBuilder workers(int number) {
        workers = number;
        return this;
    }

    /**
     * Builds the consumer, which connects only when it runs.
     *
     * @throws IllegalArgumentException listing every invalid setting
     */
    public InboxConsumer build() {
        List<String> problems = new ArrayList<>(ConsumerSettings.problems(kafka));
        if (topics.isEmpty()) {
            problems.add("no topics are set");
        }
        if (workers < 1) {
            problems.add("workers is " + workers + "; at least 1 is required to retry failed messages");
        }
        retry.deadLetterTopic()
                .filter(topics::contains)
                .ifPresent(topic -> problems.add("the dead-letter topic " + topic + " is also a subscribed topic"));
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(
                    "Consumer " + inbox.consumer() + " cannot be built: " + String.join("; ", problems) + ".");
        }
        return new InboxConsumer(this);
    }
}
