package io.outboxcdc.pipeline.connect.reader;

import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.offset.Cadence;
import io.outboxcdc.pipeline.connect.offset.Divergence;
import io.outboxcdc.pipeline.connect.offset.Gap;
import io.outboxcdc.pipeline.connect.offset.RecoveryProgress;
import io.outboxcdc.pipeline.connect.offset.WorkerSettings;
import io.outboxcdc.pipeline.connect.reader.SlotPosition.Outlook;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import org.apache.kafka.common.config.ConfigTransformer;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Caches one connector's offset. Each request makes an exactly-once worker read the whole offsets topic. It also makes any worker
 * query the connector's config providers, and restart the timer that reloads an expiring secret.
 *
 * <p>While one walsender serves a running connector, no gap can open: no other session can move the slot, Connect refuses to
 * alter the offset, and the connector confirms only what it has stored. The slot's position then stands in for the offset. Any change
 * of walsender, state or configuration requires a new request. Not thread-safe.
 */
final class OffsetCache {

    private static final long STREAMING_NANOS = Duration.ofMinutes(5).toNanos();
    private static final long SLOW_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long LONGEST_PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

    /** The task withdraws its note of a failover after some days. */
    private static final long DIVERGED_NANOS = Duration.ofDays(1).toNanos();

    /** Unless the slot is advancing, the pause after a request is this multiple of its duration. */
    private static final int PAUSE_FACTOR = 10;

    /** The usual names of Kafka's own config providers, whose values never expire. The manual names a file provider outbox. */
    private static final Set<String> LASTING_PROVIDERS = Set.of("env", "file", "dir", "directory", "outbox");

    /** What was known when the offset was requested. The connector's own {@code offset} is not used. */
    record Context(ConnectorFacts connector, SlotPosition slot) {

        private boolean hasSameReader(Context other) {
            return connector.equals(other.connector) && slot.reader().equals(other.slot.reader());
        }

        private boolean hasSamePosition(Context other) {
            return slot.confirmed().equals(other.slot.confirmed());
        }

        private boolean isStreaming() {
            return connector.reported().taskRuns() && slot.reader().isPresent();
        }

        private boolean hasExpiringSecret() {
            return connector.config().values().stream()
                    .flatMap(value ->
                            ConfigTransformer.DEFAULT_PATTERN.matcher(value).results())
                    .anyMatch(reference -> !LASTING_PROVIDERS.contains(reference.group(1)));
        }
    }

    private record Response(Context context, Optional<ConnectorOffset> offset, long nanos, long tookNanos) {

        boolean coversSlot() {
            return offset.flatMap(ConnectorOffset::farthest).isPresent()
                    && Gap.between(context.slot.confirmed(), offset).isEmpty();
        }

        Cadence cadence() {
            return Cadence.of(
                    context.connector.pipeline(), offset.map(WorkerSettings::of).orElse(WorkerSettings.UNKNOWN));
        }
    }

    private final SlotMovement movement = new SlotMovement();
    private @Nullable Response last;
    private boolean slotFollowsOffset;
    private long costNanos;

    /** The time of the first in a series of responses that settled nothing. */
    private long unsettledSinceNanos;

    void put(long nanos, Context context, Optional<ConnectorOffset> offset, long tookNanos) {
        Response response = new Response(context, offset, nanos, tookNanos);
        if (last == null || slotFollowsOffset || !context.hasSameReader(last.context)) {
            unsettledSinceNanos = nanos;
        }
        // The slot stands in for the offset only after both have moved between two responses. Until then, the walsender
        // may serve another client.
        slotFollowsOffset = last != null
                && context.hasSameReader(last.context)
                && response.coversSlot()
                && !context.hasSamePosition(last.context)
                && !offset.map(ConnectorOffset::progress).equals(last.offset.map(ConnectorOffset::progress));
        // A single slow response may be due to a Kafka outage.
        costNanos = last == null ? 0 : Math.min(tookNanos, last.tookNanos);
        last = response;
    }

    /** The offset, or a lower bound that is as good for finding gaps; empty if it has to be requested. */
    Optional<Reading<Optional<ConnectorOffset>>> get(long nanos, Context now) {
        movement.take(nanos, now.slot);
        if (last == null
                || !now.hasSameReader(last.context)
                || !(now.isStreaming() || now.hasSamePosition(last.context))
                || nanos - last.nanos > lifetime(nanos, now, last)) {
            return Optional.empty();
        }
        Optional<Lsn> confirmed = now.slot.confirmed();
        boolean overtaken =
                last.coversSlot() && Gap.between(confirmed, last.offset).isPresent();
        return Optional.of(
                Reading.known(overtaken ? last.offset.flatMap(stored -> confirmed.map(stored::movedTo)) : last.offset));
    }

    private long lifetime(long nanos, Context now, Response response) {
        boolean healthy = now.isStreaming()
                && !movement.isOverdue(nanos, response.cadence())
                && response.offset.flatMap(RecoveryProgress::of).isEmpty();
        if (healthy && (slotFollowsOffset || now.hasSamePosition(response.context))) {
            // No interval is safe for an expiring secret, whose lifetime only the worker knows.
            long expiring = response.offset.flatMap(Divergence::of).isPresent() ? DIVERGED_NANOS : Long.MAX_VALUE;
            return now.hasExpiringSecret() ? expiring : STREAMING_NANOS;
        }
        // A stopped connector's offset can be altered without any other sign, so only slow requests are spaced out.
        if (now.connector.reported().connector() == RunState.STOPPED) {
            return pause(Math.max(0, costNanos - SLOW_NANOS));
        }
        // Doubling the pause lets a secret of any lifetime be reloaded, which may be what ends the fault.
        long doubled = slotFollowsOffset ? 0 : response.nanos - unsettledSinceNanos;
        if (now.hasExpiringSecret() && !movement.suggestsKafkaOutage()) {
            return Math.max(pause(costNanos), doubled);
        }
        return Math.max(pause(costNanos), healthy ? Math.min(doubled, STREAMING_NANOS) : 0);
    }

    private static long pause(long cost) {
        return Math.min(PAUSE_FACTOR * cost, LONGEST_PAUSE_NANOS);
    }

    /** Tells a stalled slot from one that waits for the next offset flush, or has nothing to confirm. Not thread-safe. */
    static final class SlotMovement {

        private static final long STALL_NANOS = Duration.ofSeconds(5).toNanos();

        /** What was stored before a Kafka outage can be confirmed this much later. */
        private static final long IN_FLIGHT_NANOS = Duration.ofSeconds(30).toNanos();

        private SlotPosition last = SlotPosition.UNKNOWN;
        private long movedNanos;
        private long awaitedSinceNanos;
        private long unreadableSinceNanos;

        void take(long nanos, SlotPosition slot) {
            boolean moved = !slot.confirmed().equals(last.confirmed());
            if (moved) {
                movedNanos = nanos;
            }
            if (moved || slot.outlook() == Outlook.IDLE) {
                awaitedSinceNanos = nanos;
            }
            if (last.outlook() != Outlook.KAFKA_UNREADABLE) {
                unreadableSinceNanos = nanos;
            }
            last = slot;
        }

        /** False once the slot has advanced although Kafka is unreadable, which leaves only the monitor's own access at fault. */
        boolean suggestsKafkaOutage() {
            return last.outlook() == Outlook.KAFKA_UNREADABLE && movedNanos - unreadableSinceNanos < IN_FLIGHT_NANOS;
        }

        boolean isOverdue(long nanos, Cadence cadence) {
            return suggestsKafkaOutage()
                    ? nanos - movedNanos >= STALL_NANOS
                    : nanos - awaitedSinceNanos
                            >= STALL_NANOS + cadence.confirmationInterval().toNanos();
        }
    }
}
