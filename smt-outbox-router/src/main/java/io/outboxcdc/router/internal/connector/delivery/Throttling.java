package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.ProducerFencedException;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Names a quota as the cause of an expired transaction, which Kafka reports as if another producer had taken over. */
final class Throttling {

    private static final int MAX_CAUSES = 10;

    private Throttling() {}

    /** Empty unless the error ended a transaction, and a broker has throttled the producer within about a minute. */
    static Optional<DeliveryException> explain(Throwable error, Producer<?, ?> producer) {
        return Stream.iterate(error, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .filter(cause -> cause instanceof ProducerFencedException
                        || cause instanceof InvalidProducerEpochException
                        || cause instanceof InvalidTxnStateException)
                .findFirst()
                .filter(cause -> wasThrottled(producer))
                .map(cause -> new DeliveryException(
                        TaskCode.TOPIC_STALLED,
                        "Kafka aborted the task's transaction ("
                                + cause.getClass().getSimpleName()
                                + ") while a quota throttled its producer. Raise the quota (producer_byte_rate) or"
                                + " producer.override.transaction.timeout.ms, or lower max.queue.size.in.bytes."
                                + " Then restart the task."));
    }

    private static boolean wasThrottled(Producer<?, ?> producer) {
        return producer.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("produce-throttle-time-max"))
                .anyMatch(metric -> metric.metricValue() instanceof Double millis && millis > 0);
    }
}
