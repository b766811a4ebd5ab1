package io.outboxcdc.operations.recovery;

import io.outboxcdc.pipeline.Words;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * How close a slot is to filling the WAL disk, and whether dropping it would help. A pure function of one sample.
 *
 * @param others everything else that retains WAL
 * @param room the space that WAL can use; empty if unknown
 * @param limited whether the server's own limit invalidates the slot in time
 * @param delivers whether the slot's connector is making progress
 */
public record WalPressure(
        long retainedBytes,
        List<Holder> others,
        OptionalLong room,
        OptionalDouble secondsToFullDisk,
        boolean limited,
        boolean delivers) {

    /** Where the room is unknown, the slot goes at the size at which retained WAL pages. */
    private static final long ASSUMED_ROOM = 50L << 30;

    /** The time for the last check, and for a task to release the slot. */
    private static final Duration TIME_TO_DROP = Duration.ofMinutes(1);

    /** A slot or process that retains WAL. A {@code sibling} is another stalled outbox slot, which can be dropped next. */
    public record Holder(String description, long retainedBytes, boolean sibling) {}

    /** Whether the slot retains enough WAL for a drop to be considered. */
    public boolean isHigh() {
        return !limited && retainedBytes >= worthFreeing();
    }

    /** Only a checkpoint removes WAL, and one may have just begun. The last fifth is a reserve for a burst that no forecast sees. */
    public boolean isDue(Duration checkpointTimeout) {
        if (!isHigh()) {
            return false;
        }
        if (room.isEmpty()) {
            return retainedBytes >= ASSUMED_ROOM;
        }
        long held = others.stream().mapToLong(Holder::retainedBytes).reduce(retainedBytes, Math::max);
        long seconds = checkpointTimeout.multipliedBy(2).plus(TIME_TO_DROP).toSeconds();
        return room.getAsLong() - held <= room.getAsLong() / 5
                || secondsToFullDisk.orElse(Double.POSITIVE_INFINITY) <= seconds;
    }

    /** Why a drop is not the remedy, even if the disk is about to fill. */
    public Optional<String> objection() {
        if (delivers) {
            return Optional.of("its connector is delivering");
        }
        return others.stream()
                .filter(other -> other.retainedBytes() > retainedBytes
                        || (!other.sibling() && retainedBytes - other.retainedBytes() < worthFreeing()))
                .max(Comparator.comparingLong(Holder::retainedBytes))
                .map(other -> other.retainedBytes() > retainedBytes
                        ? other.description() + " retains older WAL"
                        : "that would free only " + Words.bytes(retainedBytes - other.retainedBytes()) + " beside "
                                + other.description());
    }

    /** Less would only postpone a full disk briefly, and would let a restart during a burst cost the slot. */
    private long worthFreeing() {
        return room.orElse(ASSUMED_ROOM) / 4;
    }
}
