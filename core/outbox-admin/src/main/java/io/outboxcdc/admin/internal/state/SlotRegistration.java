package io.outboxcdc.admin.internal.state;

import io.outboxcdc.sql.internal.task.GapRule;
import io.outboxcdc.sql.internal.task.Receipt;
import io.outboxcdc.sql.internal.task.SlotRow;

import java.time.Instant;
import java.util.Optional;

/**
 * A slot's row in {@code outbox_slot}.
 *
 * @param position of the slot when it was registered
 * @param at by the server's clock
 * @param replayPending whether events were skipped, which suspends retention
 * @param recovering whether {@code outboxctl slot recover} is running
 * @param delivered what a task has recorded as delivered since the registration
 * @param movedOnPurpose whether {@code outboxctl slot} has since put the slot where it is
 */
public record SlotRegistration(
        String publication,
        Lsn position,
        Instant at,
        boolean replayPending,
        boolean recovering,
        Optional<Lsn> delivered,
        boolean movedOnPurpose,
        Optional<Receipt> receipt) {

    /** A registration without a receipt. */
    public SlotRegistration(
            String publication,
            Lsn position,
            Instant at,
            boolean replayPending,
            boolean recovering,
            Optional<Lsn> delivered,
            boolean movedOnPurpose) {
        this(publication, position, at, replayPending, recovering, delivered, movedOnPurpose, Optional.empty());
    }

    public static SlotRegistration of(SlotRow row, boolean recovering) {
        return new SlotRegistration(
                row.publication(),
                new Lsn(row.registered()),
                row.registeredAt(),
                row.replayPending(),
                recovering,
                Optional.of(row.delivered()).filter(lsn -> lsn != 0).map(Lsn::new),
                row.movedOnPurpose(),
                row.receipt());
    }

    SlotRow row() {
        return new SlotRow(
                publication,
                position.position(),
                at,
                replayPending,
                delivered.map(Lsn::position).orElse(0L),
                movedOnPurpose,
                receipt);
    }

    /** Whether a task has found that Kafka lost delivered events. Kafka may still have later events. */
    public boolean lostByKafka() {
        return GapRule.Kafka.recordedIn(Optional.of(row())) == GapRule.Kafka.LOST;
    }

    /** The position up to which delivery is recorded, or else the slot's position at its registration. */
    public Lsn established() {
        return delivered.filter(recorded -> recorded.isAfter(position)).orElse(position);
    }
}
