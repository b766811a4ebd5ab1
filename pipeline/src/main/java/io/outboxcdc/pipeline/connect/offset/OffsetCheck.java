package io.outboxcdc.pipeline.connect.offset;

import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.GapRule;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.SlotRow;

import java.util.Optional;

/**
 * Compares a stored offset with the slot and the server, by the task's {@link GapRule}. The task also asks Kafka and reads
 * the slot's contents, so it can find a gap that the positions do not show. While a connector runs, read the slot first, then the
 * offset, then the end of the WAL.
 */
public record OffsetCheck(
        String connector,
        Pipeline pipeline,
        Optional<ReplicationSlot> slot,
        Optional<SlotRegistration> registration,
        Optional<ConnectorOffset> offset,
        History server) {

    /** A server's WAL history. An unknown identifier is empty text, and an unknown timeline 0. */
    public record History(String systemIdentifier, int timeline, Lsn end) {}

    /** The outcome of the comparison. The first constant that applies is chosen. */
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
                && !offset.flatMap(ConnectorOffset::systemId).orElse(system).equals(system)) {
            return Result.OTHER_SYSTEM;
        }
        if (ahead().isPresent()) {
            return Result.AHEAD;
        }
        if (slot.isEmpty() || slot.get().lost()) {
            return slot.isEmpty() ? Result.SLOT_MISSING : Result.SLOT_LOST;
        }
        return switch (rule().map(GapRule::result).orElse(GapRule.Result.COVERED)) {
            case GAP -> Result.GAP;
            case TRUSTED -> Result.TRUSTED;
            case COVERED -> isForked() ? Result.FORKED : Result.COVERED;
        };
    }

    /** The WAL that the slot has passed without evidence of delivery. */
    public Optional<Gap> gap() {
        // After data loss in Kafka, the gap starts at the registration, because any later event may be lost.
        Optional<Lsn> lostFrom =
                registration.filter(SlotRegistration::lostByKafka).map(SlotRegistration::position);
        return rule().filter(rule -> rule.result() == GapRule.Result.GAP)
                .map(rule -> new Gap(new Lsn(rule.slot()), lostFrom.orElse(new Lsn(rule.established()))));
    }

    /** The offset's position, if it is past the end of the WAL. */
    public Optional<Lsn> ahead() {
        return offset.flatMap(ConnectorOffset::farthest)
                .filter(position -> position.isAfter(server.end()) && !isForked());
    }

    public boolean isForked() {
        return offset.filter(stored -> pipeline.checksHistoryOf(stored) && stored.precedes(server.timeline()))
                .isPresent();
    }

    private Optional<GapRule> rule() {
        // The offset says whether the settings allowed it when the offset was stored.
        boolean mayLead = GapRule.letsSlotLead(option -> pipeline.settings().keyword(option, ""))
                || offset.filter(ConnectorOffset::slotMayLead).isPresent();
        Optional<SlotRow> row = registration.map(SlotRegistration::row);
        long stored =
                offset.flatMap(ConnectorOffset::farthest).map(Lsn::position).orElse(0L);
        return slot.flatMap(ReplicationSlot::confirmed)
                .map(confirmed -> new GapRule(
                        connector, confirmed.position(), stored, row, GapRule.Kafka.recordedIn(row), mayLead));
    }
}
