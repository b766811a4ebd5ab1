package io.outboxcdc.operations.internal.selection;

import io.outboxcdc.admin.internal.kafka.KafkaClients;
import io.outboxcdc.operations.ProgressLog;
import io.outboxcdc.operations.topic.ContentDigest;
import io.outboxcdc.operations.topic.EventTopics;
import io.outboxcdc.operations.topic.TopicLog;
import io.outboxcdc.operations.verify.CannotVerifyException;
import io.outboxcdc.operations.verify.KafkaTopicLog;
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
