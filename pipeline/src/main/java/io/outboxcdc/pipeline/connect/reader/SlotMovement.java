package io.outboxcdc.pipeline.connect.reader;

import io.outboxcdc.pipeline.connect.offset.Cadence;
import io.outboxcdc.pipeline.connect.reader.SlotPosition.Outlook;

import java.time.Duration;

/** Tells a stalled slot from one that waits for the next offset flush, or has nothing to confirm. Not thread-safe. */
final class SlotMovement {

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
