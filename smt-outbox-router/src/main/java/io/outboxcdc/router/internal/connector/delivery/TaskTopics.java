package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.ConnectorSettings;
import io.outboxcdc.router.internal.connector.output.OutageWait;
import io.outboxcdc.router.internal.kafka.KafkaTopicCatalog;
import io.outboxcdc.router.internal.kafka.LetterRetention;
import io.outboxcdc.router.internal.kafka.TopicCreator;
import io.outboxcdc.router.internal.smt.topic.TopicLimits;
import io.outboxcdc.sql.internal.task.TopicPlan;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/** Makes the topics that a task writes durable. The task's thread calls it, and any thread may call {@link #protectLetters}. */
final class TaskTopics {

    private static final Logger LOG = LoggerFactory.getLogger(TaskTopics.class);

    /** Short, because the task may have a Kafka transaction open. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final Duration ANSWER_TTL = Duration.ofSeconds(10);

    private record Answer(boolean keepsLetters, long nanoTime) {}

    private final KafkaTopicCatalog catalog;
    private final ConnectorSettings settings;
    private final boolean mayCreate;
    private final OutageWait outage;
    private final TopicCreation creation;
    private final LetterRetention retention;
    private final String heartbeatTopic;
    private final Set<String> letterTopics;
    private final Set<String> written = new HashSet<>();
    private final Map<String, Answer> answers = new HashMap<>();

    /**
     * @param mayCreate whether the worker lets connectors create topics
     * @param created is told each topic whose creation Kafka has confirmed
     */
    TaskTopics(
            Admin admin,
            KafkaTopicCatalog catalog,
            ConnectorSettings settings,
            boolean mayCreate,
            OutageWait outage,
            Consumer<String> created) {
        this.catalog = catalog;
        this.settings = settings;
        this.mayCreate = mayCreate;
        this.outage = outage;
        letterTopics = settings.letterTopics();
        TopicCreator creator = new TopicCreator(admin, TIMEOUT);
        creation = new TopicCreation(
                plan -> {
                    creator.create(plan);
                    created.accept(plan.name());
                },
                outage);
        retention = new LetterRetention(admin, TIMEOUT);
        heartbeatTopic = StallDetector.heartbeatTopic(settings.all());
    }

    /** Creates the topic of an event, a heartbeat or any other record, if it is missing. */
    void beforeRecord(String topic) {
        before(topic, topic.equals(heartbeatTopic) ? TopicPlan.Kind.HEARTBEATS : TopicPlan.Kind.EVENTS);
    }

    void beforeLetter(String topic) {
        before(topic, TopicPlan.Kind.DEAD_LETTERS);
    }

    private void before(String topic, TopicPlan.Kind kind) {
        if (mayCreate && written.add(topic) && catalog.limits(topic).equals(TopicLimits.UNKNOWN)) {
            creation.create(TopicPlan.of(settings.all(), topic, kind));
        }
    }

    /** Stops the expiry of earlier dead letters, which must not wait for the next one. */
    void protectLetters() {
        for (String topic : letterTopics) {
            try {
                retention.keepForever(topic);
            } catch (ExecutionException e) {
                LOG.debug("Cannot check the retention of {}: {}", topic, e.getMessage());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Whether a dead letter is known to remain in this topic, which a later transform may have chosen. */
    boolean keepsLetters(String topic) {
        return keepsLetters(topic, letterTopics.contains(topic));
    }

    /** Waits while Kafka is unavailable. {@code own} is whether a router's option names the topic. */
    boolean keepsLetters(String topic, boolean own) {
        Answer answer = answers.get(topic);
        if (answer == null || System.nanoTime() - answer.nanoTime > ANSWER_TTL.toNanos()) {
            answer = new Answer(askKafka(topic, own), System.nanoTime());
            answers.put(topic, answer);
        }
        return answer.keepsLetters;
    }

    private boolean askKafka(String topic, boolean own) {
        TopicPlan plan = TopicPlan.of(settings.all(), topic, TopicPlan.Kind.DEAD_LETTERS);
        do {
            try {
                // A topic that a later transform chose may also carry events, so its retention stays as it is.
                return own
                        ? retention.keepForever(topic)
                        : retention.limits(topic).isEmpty();
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof RetriableException)) {
                    return false; // the login may not read the settings
                }
                if (e.getCause() instanceof UnknownTopicOrPartitionException && !(mayCreate && creation.create(plan))) {
                    // Connect creates it as the file says, or the brokers do with their retention.
                    return mayCreate && "-1".equals(plan.chosen().get(TopicConfig.RETENTION_MS_CONFIG));
                }
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            }
        } while (outage.pauseOrFail(TopicCreation.DELAY));
        return false;
    }
}
