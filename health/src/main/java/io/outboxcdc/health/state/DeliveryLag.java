package io.outboxcdc.health.state;

import io.outboxcdc.sql.internal.task.ConnectorOffset;

import java.time.Duration;

/**
 * Estimates how late events reach Kafka. The age of the slot's position overstates that by up to {@link Cadence#confirmationDelay()}.
 * So until a confirmation is overdue, the lag is measured at the walsender and by the heartbeats, which queue with the events.
 */
public final class DeliveryLag {

    /** The time that storing an offset and confirming it may take. */
    static final Duration GRACE = Duration.ofSeconds(15);

    private DeliveryLag() {}

    /** Estimates the lag. {@code confirmed} and {@code sent} are the ages of the slot's and the walsender's positions. */
    public static TimeLag of(Observation sample, TimeLag confirmed, TimeLag sent) {
        Duration delay = sample.cadence().confirmationDelay();
        Duration limit = delay.plus(GRACE);
        if (delay.isZero() || !isStreaming(sample) || confirmed.seconds() > seconds(limit)) {
            return confirmed;
        }
        double inWorker = sample.heartbeatOverdue().map(DeliveryLag::seconds).orElse(0.0);
        double lag = Math.max(sent.seconds() + inWorker, confirmed.seconds() - seconds(delay));
        if (!confirmed.atLeast()) {
            return new TimeLag(Math.min(lag, confirmed.seconds()), false);
        }
        // Sampling began after the last confirmation, which may therefore be long overdue.
        return new TimeLag(
                lag, sent.atLeast() || !(storedAnOffsetWithin(limit, sample) || confirmsWithin(limit, sample)));
    }

    /**
     * Whether the server's own measurement shows that no transaction is overdue. It restarts with each connection, so it counts
     * only once the backlog from before that is confirmed. It also needs replies, which only {@code wal_sender_timeout} enforces.
     */
    private static boolean confirmsWithin(Duration limit, Observation sample) {
        long timeout = sample.server()
                .value()
                .map(server -> server.settings().walSenderTimeoutMillis())
                .orElse(0L);
        return timeout > 0
                && timeout <= limit.toMillis()
                && sample.otherSlot().isEmpty()
                && sample.walsender()
                        .filter(sender -> sender.replyAgeSeconds().isPresent())
                        .filter(sender -> sender.flushLagSeconds()
                                <= Math.min(seconds(limit), sender.connectedSeconds() - seconds(GRACE)))
                        .isPresent();
    }

    static boolean isStreaming(Observation sample) {
        return sample.isSlotActive()
                && !sample.isKafkaDown()
                && (sample.connectorFacts().isEmpty() || sample.reported().taskRuns());
    }

    /**
     * Whether the connector recently stored an offset. A heartbeat proves delivery only with exactly-once. Otherwise heartbeats
     * keep arriving while an event topic is unwritable.
     */
    private static boolean storedAnOffsetWithin(Duration limit, Observation sample) {
        boolean recentEvent = sample.storedOffset()
                .flatMap(ConnectorOffset::time)
                .filter(time -> Duration.between(time, sample.now()).abs().compareTo(limit) <= 0)
                .isPresent();
        boolean committedHeartbeat = sample.cadence().offsetFlush().isZero()
                && sample.heartbeatOverdue().filter(Duration::isZero).isPresent();
        return sample.otherSlot().isEmpty() && (recentEvent || committedHeartbeat);
    }

    private static double seconds(Duration duration) {
        return duration.toMillis() / 1000.0;
    }
}
