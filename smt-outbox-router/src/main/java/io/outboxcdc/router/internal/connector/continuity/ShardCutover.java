package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.continuity.ServerSnapshot.Slot;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.ShardNames;
import io.outboxcdc.sql.internal.task.SlotRow;
import io.outboxcdc.sql.internal.task.TaskCode;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * A change of the number of shards. A new shard must not read until the former slots have delivered their events, or it would
 * overtake them.
 *
 * @param prepared whether this shard's publication still awaits the switch
 */
record ShardCutover(boolean prepared, List<FormerSlot> former) {

    record FormerSlot(
            String name, long closedAt, Optional<Slot> slot, Optional<SlotRow> registration, boolean streaming) {}

    private static final String OWN =
            "SELECT coalesce(obj_description(oid, 'pg_publication'), '') FROM pg_publication WHERE pubname = ?";

    private static final String CLOSED = """
            SELECT pubname, closed_at::pg_lsn - '0/0'
            FROM pg_publication, substring(obj_description(oid, 'pg_publication') FROM '^resharding: closed at ([0-9A-F]+/[0-9A-F]+)$') AS closed_at
            WHERE closed_at IS NOT NULL AND %s = ? ORDER BY 1""".formatted(ShardNames.baseSql("pubname"));

    static ShardCutover read(Session session, String publication, RegistryTables registry) throws SQLException {
        String own = String.join("", session.list(OWN, row -> row.getString(1), publication));
        if (own.startsWith("resharding: ")) {
            return new ShardCutover(own.equals("resharding: prepared"), List.of());
        }
        ServerReader server = new ServerReader(session);
        return new ShardCutover(
                false,
                session.list(
                        CLOSED,
                        row -> {
                            String name = row.getString(1);
                            return new FormerSlot(
                                    name,
                                    row.getLong(2),
                                    server.slot(name),
                                    registry.read(session, name),
                                    server.isStreaming(name));
                        },
                        ShardNames.base(publication)));
    }

    /** Why the shard cannot read yet. {@code delivered} is how far it has read already. */
    Optional<Decision> obstacle(long delivered) {
        if (prepared) {
            return Optional.of(
                    new Decision.Wait(TaskCode.SHARD_CUTOVER_PENDING, "reshard_1_switch.sql has not been applied"));
        }
        return former.stream()
                .filter(slot -> delivered <= slot.closedAt())
                .flatMap(slot -> obstacle(slot).stream())
                .findFirst();
    }

    private static Optional<Decision> obstacle(FormerSlot former) {
        Optional<Long> confirmed = former.slot().filter(slot -> !slot.lost()).map(Slot::confirmed);
        if (SlotRow.isDrained(former.registration(), former.closedAt(), confirmed, former.streaming())) {
            return Optional.empty();
        }
        if (confirmed.isEmpty()
                || former.registration().filter(SlotRow::replayPending).isPresent()) {
            return Optional.of(new Decision.Fail(
                    TaskCode.SHARD_CUTOVER_GAP, "follows slot " + former.name() + ", which lost or skipped events"));
        }
        return Optional.of(new Decision.Wait(
                TaskCode.SHARD_CUTOVER_PENDING,
                "the connector of slot " + former.name() + " has to run and deliver up to "
                        + new Lsn(former.closedAt())));
    }
}
