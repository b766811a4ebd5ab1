package io.outboxcdc.admin.internal.state;

import java.util.Optional;

/**
 * A slot that stands beyond what its connector has stored. The connector confirms only what it has stored, so somebody
 * else has moved the slot, or made it anew, or the offsets were set back.
 *
 * @param slot what the slot has confirmed
 * @param offset the farthest stored position
 * @param madeAnew whether the slot was gone, and another one was made in its place that is not the one registered for upkeep. The
 *     connector stores new positions then, so that only a registration shows that somebody has sent the events again
 */
public record Gap(Lsn slot, Lsn offset, boolean madeAnew) {

    /** One that the stored position shows. */
    public Gap(Lsn slot, Lsn offset) {
        this(slot, offset, false);
    }

    /**
     * The gap between what a slot has confirmed and what its connector has stored, if there is one. With a connector that
     * runs, the slot has to be read first: it never passes the offset, and both move.
     */
    public static Optional<Gap> between(Optional<Lsn> confirmed, Optional<StoredOffset> stored) {
        Optional<Lsn> offset = stored.flatMap(StoredOffset::farthest);
        return offset.isPresent() && confirmed.isPresent() && confirmed.get().isAfter(offset.get())
                ? Optional.of(new Gap(confirmed.get(), offset.get()))
                : Optional.empty();
    }

    /** The gap to alert on. One that a running recovery is about to close is held back, and reappears if the recovery dies. */
    public static Optional<Gap> unattended(Observation sample) {
        boolean recovering = Mismatch.isStopped(sample)
                && PendingReplay.registration(sample)
                        .filter(known -> known.replayPending() && known.recovering())
                        .isPresent();
        return recovering ? Optional.empty() : sample.mismatch().gap();
    }

    /** The WAL between the two. */
    public long bytes() {
        return slot.minus(offset);
    }
}
