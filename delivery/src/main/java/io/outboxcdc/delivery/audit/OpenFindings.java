package io.outboxcdc.delivery.audit;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.OutboxStores;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.AuditFindingsTable;
import io.outboxcdc.pipeline.postgres.table.AuditReading;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.RowSecurity;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

import static io.outboxcdc.pipeline.postgres.table.AuditFindingsTable.OPEN;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_STATE;

/** An operator's view of the missing and unverified events that meet a selection. */
public final class OpenFindings {

    /** Events with the same state, reason and aggregate type. The times are those of their creation, or empty if unknown. */
    @JsonNaming(SnakeCaseStrategy.class)
    public record Group(
            String state, String reason, String aggregateType, long events, String createdFrom, String createdUntil) {}

    @JsonNaming(SnakeCaseStrategy.class)
    public record Event(String id, String state, String aggregateType, String createdAt) {}

    private static final String TIME =
            "coalesce(to_char(%s AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS.US\"Z\"'), '')";

    private final Connection connection;
    private final AuditFindingsTable table;
    private final String selected;

    /**
     * Selects among the findings that exist now, so that none is accepted unseen.
     *
     * @param states empty for both
     * @param ids empty for all
     */
    public OpenFindings(Connection connection, OutboxTables outbox, String slot, List<String> states, List<String> ids)
            throws SQLException {
        List<TableName> routed = outbox.routed(connection);
        Optional<TableName> found = AuditReading.home(connection, routed, slot);
        if (found.isEmpty()) {
            throw new OperationException(
                    "Cannot read the audit: " + AuditReading.whyNoHome(new OutboxStores(connection), routed)
                            + ". Check --jdbc-url and --connector.");
        }
        TableName home = found.get();
        Optional<String> hidden = AuditReading.hiddenRows(connection, home, RowSecurity.Tables.FOR_FINDINGS);
        if (hidden.isPresent()) {
            throw new OperationException("Cannot read the audit: " + hidden.get());
        }
        this.connection = connection;
        this.table = AuditFindingsTable.of(connection, home, Shard.of(slot).base());
        String newest = Sql.text(connection, "SELECT coalesce(max(found_at), '-infinity')::text" + table.from(OPEN));
        this.selected = OPEN + " AND found_at <= " + Sql.literal(newest)
                + (states.isEmpty() ? "" : " AND state" + Sql.isAnyOf(states, "text"))
                + (ids.isEmpty()
                        ? ""
                        : " AND event_id"
                                + Sql.isAnyOf(
                                        ids.stream().map(AuditFindings::stored).toList(), "text"));
    }

    public String pipeline() {
        return table.pipeline();
    }

    /** Whether a monitor has ever audited this pipeline. */
    public boolean isAudited() throws SQLException {
        return Sql.isTrue(
                connection,
                "EXISTS (SELECT FROM " + AUDIT_STATE.sql(connection, table.home()) + " WHERE pipeline = ?)",
                pipeline());
    }

    public List<Group> groups() throws SQLException {
        return Sql.list(
                connection,
                "SELECT state, coalesce(reason, ''), coalesce(aggregate_type, ''), count(*), "
                        + TIME.formatted("min(created_at)") + ", " + TIME.formatted("max(created_at)")
                        + table.from(selected) + " GROUP BY 1, 2, 3 ORDER BY 1, 4 DESC, 3",
                row -> new Group(
                        row.getString(1),
                        row.getString(2),
                        row.getString(3),
                        row.getLong(4),
                        row.getString(5),
                        row.getString(6)));
    }

    /** The first events, missing ones before unverified ones. */
    public List<Event> events(int limit) throws SQLException {
        return Sql.list(
                connection,
                "SELECT event_id, state, coalesce(aggregate_type, ''), " + TIME.formatted("created_at")
                        + table.from(selected) + " ORDER BY state, created_at, event_id LIMIT " + limit,
                row -> new Event(row.getString(1), row.getString(2), row.getString(3), row.getString(4)));
    }

    /** Releases the events' rows to retention, and returns their number. */
    public long accept() throws SQLException {
        return Sql.execute(
                connection,
                "UPDATE " + table.name() + " SET state = 'accepted' WHERE pipeline = ? AND " + selected,
                pipeline());
    }
}
