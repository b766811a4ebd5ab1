package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.continuity.Decision.StartAt;
import io.outboxcdc.router.internal.connector.continuity.Decision.Wait;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.common.config.ConfigException;

import java.sql.SQLException;
import java.util.Optional;

/**
 * Checks a start after a change of {@code slot.name}. Only the former slot, which the stored offset is from, can show whether events
 * lie between that offset and the configured slot. Only the task's thread calls it, and it confirms nothing.
 */
record FormerSlotCheck(String former, StreamSettings settings, RegistryTables registry) {

    /**
     * PostgreSQL decodes each row with the publication as it was when the row was written, so one that has changed since the slot's
     * position can hide events.
     */
    private static final String SHOWS_EVERY_EVENT = """
            SELECT FROM pg_replication_slots s, pg_publication p
            WHERE slot_name = ? AND plugin = 'pgoutput' AND pubname = ? AND NOT EXISTS (
                SELECT FROM (SELECT p.xmin UNION ALL SELECT xmin FROM pg_publication_rel WHERE prpubid = p.oid) changed (id)
                WHERE age(id) BETWEEN 0 AND age(s.catalog_xmin))""";

    /**
     * Decides a start for which the configured slot alone shows a gap. Empty if the former slot has no evidence either.
     *
     * @throws ConfigException if the configured slot lacks events that wait in the former one
     */
    Optional<Decision> reconsider(Continuity configured) throws SQLException {
        long target = configured.server().slot().orElseThrow().confirmed();
        boolean decodable;
        Decision decision;
        try (Session session = Session.replication(settings)) {
            ServerSnapshot server = new ServerReader(session).read(former, registry);
            decodable = !session.list(SHOWS_EVERY_EVENT, row -> true, former, settings.publication())
                    .isEmpty();
            SlotOutline contents = decodable ? probe(session) : upTo -> Optional.empty();
            decision = configured.onSlot(former, server, contents).decide();
        }
        if (decision instanceof Wait wait && wait.code() == TaskCode.SLOT_IN_USE) {
            return Optional.of(new Wait(wait.code(), "the stored offset is from slot " + former + ", which is active"));
        }
        boolean lostHistory =
                decision instanceof StartAt start && start.abandoned().isPresent();
        long delivered = decision.position();
        if (delivered == 0 || lostHistory || (delivered < target && !decodable)) {
            return Optional.empty();
        }
        if (delivered < target && hasEvent(delivered, target)) {
            throw new ConfigException(
                    "slot.name is %s, which begins after events that wait in slot %s. Set slot.name to %2$s, or see %s."
                            .formatted(settings.slot(), former, InstallationCheck.MOVE_PAGE));
        }
        return Optional.of(new StartAt(target, configured.server().nowMicros(), Optional.empty()));
    }

    private boolean hasEvent(long from, long to) throws SQLException {
        try (Session session = Session.replication(settings)) {
            new ServerReader(session).releasedSlot(former);
            return probe(session).hasChange(from, to, settings.mayWantMessages());
        }
    }

    private SlotProbe probe(Session session) {
        return new SlotProbe(session, former, settings.publication());
    }
}
