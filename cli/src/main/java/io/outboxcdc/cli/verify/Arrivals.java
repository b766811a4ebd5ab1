package io.outboxcdc.cli.verify;

import io.outboxcdc.cli.topics.EventTopics;
import org.apache.kafka.common.TopicPartition;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The events that a {@code read_committed} consumer finds in their topics. In doubt an event has not arrived: sending it again costs a
 * repeat, and leaving it out would lose it. A dead letter has not arrived either, since its row may have been corrected. Not
 * thread-safe.
 */
public final class Arrivals {

    /** A producer's default {@code transaction.timeout.ms}, and the time that a broker takes to notice. */
    private static final Duration OPEN_TRANSACTIONS = Duration.ofSeconds(75);

    private final Properties client;
    private final EventTopics eventTopics;
    private final VerifyProgress progress;

    /** In these topics of the Kafka that the client properties name. */
    public Arrivals(Properties client, EventTopics eventTopics, VerifyProgress progress) {
        this.client = client;
        this.eventTopics = eventTopics;
        this.progress = progress;
    }

    /**
     * Where events were looked for.
     *
     * @param topics those that were read, by name
     * @param doubts for each other event topic, why it was not
     */
    public record Search(List<String> topics, List<String> doubts) {}

    /**
     * Hands over the ids of what has arrived since then, and of some earlier events; an id may come more than once. A topic that may have
     * dropped such records is not read: its older events would be sent again without the newer ones, and have the last word.
     *
     * @throws CannotVerifyException when Kafka cannot be read, or a producer's transaction does not end
     */
    public Search since(Instant since, Consumer<UUID> ids) throws InterruptedException {
        try (Topics topics = Topics.connect(client, eventTopics, false)) {
            topics.ends();
            awaitTransactions(topics);
            Map<TopicPartition, Long> ends = new HashMap<>(topics.ends());
            Search search = search(topics, since);
            ends.keySet().removeIf(partition -> !search.topics().contains(partition.topic()));
            topics.read(
                    topics.from(since.minus(Retention.CLOCKS), ends),
                    ends,
                    ends,
                    sighting -> ids.accept(sighting.id()),
                    progress);
            return search;
        }
    }

    private void awaitTransactions(Topics topics) throws InterruptedException {
        Set<TopicPartition> open = topics.awaitTransactions(OPEN_TRANSACTIONS, progress);
        if (!open.isEmpty()) {
            throw new CannotVerifyException(
                    "A producer's transaction is open in " + open
                            + ", and nobody sees what lies behind it. kafka-transactions.sh find-hanging names one that does not end.");
        }
    }

    private Search search(Topics topics, Instant since) throws InterruptedException {
        TopicRetention retention = TopicRetention.read(topics, eventTopics, Instant.now());
        Set<String> names = new TreeSet<>(topics.names());
        names.remove(eventTopics.deadLetters());
        return new Search(
                names.stream()
                        .filter(name -> retention.doubt(name, since).isEmpty())
                        .toList(),
                names.stream()
                        .flatMap(name -> retention.doubt(name, since).stream())
                        .toList());
    }
}
