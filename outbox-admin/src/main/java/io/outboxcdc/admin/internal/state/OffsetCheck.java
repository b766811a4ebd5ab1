package io.outboxcdc.admin.internal.state;

import io.outboxcdc.admin.catalog.ReplicationSlot;
import io.outboxcdc.admin.model.Pipeline;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * Compares a stored offset with the slot and the server, by the rules of docs/concepts/guarantees.md#continuity. The task also reads
 * the slot's contents, so it can find a gap that the positions do not show. While a connector runs, read the slot first, then the
 * offset, then the end of the WAL.
 */
public record OffsetCheck(
        Pipeline pipeline,
        Optional<ReplicationSlot> slot,
        Optional<SlotRegistration> registration,
        Optional<StoredOffset> offset,
        History server) {

    /** A server's WAL history. An unknown identifier is empty text, and an unknown timeline 0. */
    public record History(String systemIdentifier, int timeline, Lsn end) {}

    /** The first that applies. */
    public enum Result {
        OTHER_SYSTEM,
        /** The offset is past the end of the WAL, and no promotion explains that. */
        AHEAD,
        SLOT_MISSING,
        SLOT_LOST,
        GAP,
        /** The server was promoted since the offset was stored. The task resumes at the fork, or fails. */
        FORKED,
        /** The slot is past all evidence of delivery, which the connector's settings or an operator's command allow. */
        TRUSTED,
        COVERED
    }

    public Result result() {
        String system = server.systemIdentifier();
        if (!system.isEmpty()
                && !offset.flatMap(StoredOffset::systemIdentifier)
                        .orElse(system)
                        .equals(system)) {
            return Result.OTHER_SYSTEM;
        }
        if (ahead().isPresent()) {
            return Result.AHEAD;
        }
        if (slot.isEmpty() || slot.get().lost()) {
            return slot.isEmpty() ? Result.SLOT_MISSING : Result.SLOT_LOST;
        }
        if (unaccounted().isPresent()) {
            return gap().isPresent() ? Result.GAP : Result.TRUSTED;
        }
        return isForked() ? Result.FORKED : Result.COVERED;
    }

    /** The WAL that the slot has passed without evidence of delivery. */
    public Optional<Gap> gap() {
        boolean driverConfirms =
                pipeline.settings().keyword("lsn.flush.mode", "").equals("connector_and_driver");
        boolean accepted = offset.isEmpty()
                && registration.filter(SlotRegistration::movedOnPurpose).isPresent();
        return driverConfirms || accepted ? Optional.empty() : unaccounted();
    }

    /** The offset's position, if it is past the end of the WAL. */
    public Optional<Lsn> ahead() {
        return offset.flatMap(StoredOffset::farthest).filter(position -> position.isAfter(server.end()) && !isForked());
    }

    public boolean isForked() {
        return offset.filter(stored -> stored.isCheckedBy(pipeline) && stored.precedes(server.timeline()))
                .isPresent();
    }

    private Optional<Gap> unaccounted() {
        Optional<Lsn> confirmed = slot.flatMap(Lsn::confirmed);
        return Stream.of(
                        offset.flatMap(StoredOffset::farthest).or(() -> registration.map(SlotRegistration::position)),
                        registration.flatMap(SlotRegistration::delivered))
                .flatMap(Optional::stream)
                .max(Lsn::compareTo)
                .flatMap(delivered -> confirmed
                        .filter(position -> position.isAfter(delivered))
                        .map(position -> new Gap(position, delivered)));
    }
}
