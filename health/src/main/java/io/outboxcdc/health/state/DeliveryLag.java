package io.outboxcdc.health.state;

import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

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

    /**
     * Corrects the lag after a stall. The slot's position stays old until the next offset flush, although the backlog has been
     * delivered. Heartbeats do not prove that, so they count for one flush only, and again only once the slot has advanced. Not thread-safe.
     */
    public static final class Resumption {

        private boolean stalled;
        private Instant resumed = Instant.EPOCH;
        private Optional<Lsn> resumedAt = Optional.empty();

        /** Adds a sample, and returns its lag. {@code sent} is the age of the walsender's position. */
        public TimeLag after(Observation sample, TimeLag lag, TimeLag sent) {
            Optional<Duration> overdue = sample.heartbeatOverdue()
                    .filter(late -> DeliveryLag.isStreaming(sample) && late.compareTo(DeliveryLag.GRACE) <= 0);
            if (overdue.isEmpty()) {
                stalled = true;
                return lag;
            }
            Optional<Lsn> confirmed = sample.slot().flatMap(SlotFacts::confirmed);
            if (stalled && !confirmed.equals(resumedAt)) {
                resumed = sample.now();
                resumedAt = confirmed;
            }
            stalled = false;
            Duration flush = sample.cadence().offsetFlush();
            boolean awaitsFlush = !flush.isZero()
                    && Duration.between(resumed, sample.now()).abs().compareTo(flush.plus(DeliveryLag.GRACE)) <= 0;
            double measured = sent.seconds() + overdue.get().toSeconds();
            return awaitsFlush && measured < lag.seconds() ? new TimeLag(measured, lag.atLeast()) : lag;
        }
    }
}
