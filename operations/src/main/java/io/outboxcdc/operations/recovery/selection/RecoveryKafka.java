package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.topic.ContentDigest;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.delivery.verify.CannotVerifyException;
import io.outboxcdc.delivery.verify.KafkaTopicLog;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.operation.ProgressLog;
import org.apache.kafka.common.KafkaException;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import java.util.function.Function;

/** How a recovery reaches its topics. Each reading opens a new client, because an operator can take hours to confirm a plan. */
public record RecoveryKafka(
        Properties client, EventTopics topics, ProgressLog progress, Function<EventTopics, TopicLog> open) {

    interface Reading<T> {
        T from(TopicLog log) throws SQLException, InterruptedException;
    }

    /** A producer's default {@code transaction.timeout.ms}, and the time that a broker takes to notice. */
    private static final Duration OPEN_TRANSACTIONS = Duration.ofSeconds(75);

    public RecoveryKafka(Properties client, EventTopics topics, ProgressLog progress) {
        this(
                client,
                topics,
                progress,
                some -> new KafkaTopicLog(ContentDigest.scanner(client, false), some, OPEN_TRANSACTIONS, progress));
    }

    /** Throws {@link CannotVerifyException} if Kafka cannot be read, or a producer's transaction does not end. */
    <T> T read(EventTopics some, Reading<T> reading) throws SQLException, InterruptedException {
        try (TopicLog log = open.apply(some)) {
            return reading.from(log);
        } catch (KafkaException e) {
            throw new CannotVerifyException(KafkaClients.failure(client, e), e);
        }
    }
}
