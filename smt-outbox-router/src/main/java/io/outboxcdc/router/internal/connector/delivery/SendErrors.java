package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.kafka.ProducerMetrics;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Replaces a producer's errors with ones that name the cause: a rejected record or a quota. With transactions, the first cause
 * replaces all later errors, because Kafka fails the transaction's other records too. Any thread may call it.
 */
final class SendErrors {

    private static final int MAX_CAUSES = 10;
    private static final int LONGEST_ID = 64;

    private final Producer<?, ?> producer;
    private final boolean transactional;
    private volatile @Nullable DeliveryException firstCause;

    SendErrors(Producer<?, ?> producer, boolean transactional) {
        this.producer = producer;
        this.transactional = transactional;
    }

    /** Returns the error to report for a failed record. */
    Exception explain(ProducerRecord<byte[], byte[]> record, Exception error) {
        boolean tooLarge = error instanceof RecordTooLargeException || error instanceof RecordBatchTooLargeException;
        if (!(tooLarge || error instanceof InvalidRecordException || error instanceof InvalidTimestampException)) {
            return explain(error);
        }
        DeliveryException rejection = new DeliveryException(
                tooLarge ? TaskCode.RECORD_TOO_LARGE_FOR_KAFKA : TaskCode.RECORD_REFUSED,
                "Kafka rejected " + name(record) + " for topic "
                        + record.topic() + " (" + error
                        + "). Relax the limit, or grant DescribeConfigs on the topic so that the"
                        + " router can dead-letter such rows. Then restart the task.");
        if (transactional && firstCause == null) {
            firstCause = rejection;
        }
        return Objects.requireNonNullElse(firstCause, rejection);
    }

    /** Returns the error to report for a failed call. */
    Exception explain(Exception error) {
        if (transactional && firstCause == null) {
            throttling(error).ifPresent(cause -> firstCause = cause);
        }
        return Objects.requireNonNullElse(firstCause, error);
    }

    /**
     * Kafka reports a transaction that expired under a quota as if another producer had taken over. Empty unless the error ended a
     * transaction, and a broker has throttled the producer within about a minute.
     */
    private Optional<DeliveryException> throttling(Throwable error) {
        return Stream.iterate(error, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .filter(cause -> cause instanceof ProducerFencedException
                        || cause instanceof InvalidProducerEpochException
                        || cause instanceof InvalidTxnStateException)
                .findFirst()
                .filter(cause -> !longestThrottle(producer).isZero())
                .map(cause -> new DeliveryException(
                        TaskCode.TOPIC_STALLED,
                        "Kafka aborted the task's transaction ("
                                + cause.getClass().getSimpleName()
                                + ") while a quota throttled its producer. Raise the quota (producer_byte_rate) or"
                                + " producer.override.transaction.timeout.ms, or lower max.queue.size.in.bytes."
                                + " Then restart the task."));
    }

    /** The longest pause that a quota has imposed within about a minute. */
    static Duration longestThrottle(Producer<?, ?> producer) {
        return Duration.ofMillis((long)
                ProducerMetrics.reader(producer, "produce-throttle-time-max").getAsDouble());
    }

    private static String name(ProducerRecord<byte[], byte[]> record) {
        Header id = record.headers().lastHeader("id");
        return id == null || id.value() == null || id.value().length > LONGEST_ID
                ? "a record"
                : "event " + new String(id.value(), StandardCharsets.UTF_8).replaceAll("\\p{C}", "?");
    }
}
