package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistrations;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT_LOG;

/** What the {@code <outbox>_slot} tables say about the slot's past. An own table has none. */
record Registrations(SelectionScope scope) {
    private static final String FIRST_REGISTERED =
            "SELECT first_registered_at FROM %s WHERE slot_name = ? AND isfinite(first_registered_at)";

    /** If a logged operation may have lost events, only the rows since the latest registration are accounted for. */
    private static final String COMPLETE_SINCE = """
            SELECT CASE WHEN EXISTS (SELECT FROM %s WHERE slot_name = r.slot_name AND lost <> 'no event' AND logged_at <= registered_at)
                        THEN registered_at
                        ELSE coalesce(nullif(first_registered_at, '-infinity'), registered_at) END AS since
            FROM %s AS r WHERE slot_name = ? AND registered_lsn - '0/0' = ?""";

    /**
     * If the slot was registered at this position, the time since which every row is in the slot or was accounted for by a recovery.
     */
    Optional<Instant> completeSince(long position) throws SQLException {
        List<Instant> times = new ArrayList<>();
        for (TableName outbox : registered()) {
            StoredTable log = OutboxStore.probe(scope.connection(), outbox, SLOT_LOG);
            if (log.exists()) {
                times.addAll(Sql.list(
                        scope.connection(),
                        COMPLETE_SINCE.formatted(log.sql(), SLOT.sql(scope.connection(), outbox)),
                        row -> row.getObject("since", OffsetDateTime.class).toInstant(),
                        scope.slot(),
                        position));
            }
        }
        return times.size() == scope.tables().size() ? times.stream().max(Instant::compareTo) : Optional.empty();
    }

    boolean lostByKafka() throws SQLException {
        for (TableName outbox : registered()) {
            if (SlotRegistrations.read(scope.connection(), outbox, scope.slot())
                    .filter(SlotRegistration::lostByKafka)
                    .isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** Since when the pipeline has had a slot, through all recoveries; empty if that is unknown. */
    Optional<Instant> firstRegistered() throws SQLException {
        List<Instant> times = new ArrayList<>();
        for (TableName outbox : registered()) {
            times.addAll(Sql.list(
                    scope.connection(),
                    FIRST_REGISTERED.formatted(SLOT.sql(scope.connection(), outbox)),
                    row -> row.getObject(1, OffsetDateTime.class).toInstant(),
                    scope.slot()));
        }
        return times.stream().min(Instant::compareTo);
    }

    private List<TableName> registered() throws SQLException {
        List<TableName> outboxes = new ArrayList<>();
        for (TableName outbox : MappedTable.ids(scope.tables())) {
            if (OutboxStore.probe(scope.connection(), outbox, SLOT).exists()) {
                outboxes.add(outbox);
            }
        }
        return outboxes;
    }
}
