package io.outboxcdc.pipeline.postgres.slot;

import io.outboxcdc.sql.internal.task.GapRule;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.SlotRow;

import java.time.Instant;
import java.util.Optional;

/**
 * A slot's row in {@code outbox_slot}, and whether {@code outboxctl slot recover} is running for the slot.
 *
 * @param service what the recovery service is doing; empty if none watches the slot, or the reader did not ask
 */
public record SlotRegistration(SlotRow row, boolean recovering, Optional<ServiceReport> service) {

    public SlotRegistration(SlotRow row, boolean recovering) {
        this(row, recovering, Optional.empty());
    }

    public SlotRegistration with(Optional<ServiceReport> report) {
        return new SlotRegistration(row, recovering, report);
    }

    public String publication() {
        return row.publication();
    }

    /** The slot's position when it was registered. */
    public Lsn position() {
        return new Lsn(row.registered());
    }

    /** When the slot was registered, by the server's clock. */
    public Instant at() {
        return row.registeredAt();
    }

    /** Whether events were skipped, which suspends retention. */
    public boolean replayPending() {
        return row.replayPending();
    }

    /** See {@link SlotRow#dropped}. */
    public boolean wasDropped() {
        return row.dropped();
    }

    /** What a task has recorded as delivered since the registration. */
    public Optional<Lsn> delivered() {
        return Optional.of(row.delivered()).filter(lsn -> lsn != 0).map(Lsn::new);
    }

    /** Whether a task has found that Kafka lost delivered events. Kafka may still have later events. */
    public boolean lostByKafka() {
        return GapRule.Kafka.recordedIn(Optional.of(row)) == GapRule.Kafka.LOST;
    }

    /** The position up to which delivery is recorded, or else the slot's position at its registration. */
    public Lsn established() {
        return new Lsn(Math.max(row.registered(), row.delivered()));
    }
}
