package io.outboxcdc.delivery.table;

import io.outboxcdc.delivery.topic.HeaderText;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.ORIGIN;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.ownerSql;

/** How often an event was replayed, according to its row or a record. */
public final class ReplayCount {

    /** The header with the count, set from the second replay on, so that a recovery can tell whether the latest has arrived. */
    public static final String HEADER = "outbox-replay-count";

    private static final Set<String> JSON_TYPES = Set.of("json", "jsonb", "text", "character varying");

    private static final String HAS_FUNCTION = """
            EXISTS (SELECT FROM pg_proc WHERE oid = to_regprocedure(? || '(uuid)') AND has_function_privilege(oid, 'EXECUTE')
                AND proowner = (SELECT %s FROM pg_class c WHERE oid = ?::regclass))""".formatted(ownerSql("c"));

    private ReplayCount() {}

    /** Whether the table has a headers column that can store the count. */
    public static boolean fits(MappedTable table) {
        return table.find(ColumnRole.HEADERS)
                .filter(column -> JSON_TYPES.contains(column.type()))
                .isPresent();
    }

    /** How often a row was replayed. A text search, because the column may hold invalid JSON. */
    public static String of(MappedTable table) {
        return fits(table)
                ? "CASE WHEN strpos(%1$s, '\"%2$s\":') > 0 THEN coalesce(substring(%1$s FROM '\"%3$s\": *\"([0-9]{1,9})\"')::int, 1) ELSE 0 END"
                        .formatted(table.text(ColumnRole.HEADERS), HeaderText.REPLAY, HEADER)
                : "0";
    }

    /**
     * Like {@link #of(MappedTable)}, but reads the headers only of the rows that a repair has reinserted, and also works for the
     * monitor's role. It is 0 if the headers are unreadable.
     *
     * @param transactions the condition on {@code xmin} for the repairs that matter
     */
    public static String ofRepaired(Connection connection, MappedTable table, String transactions) throws SQLException {
        StoredTable origins = OutboxStore.probe(connection, table.id(), ORIGIN);
        if (!fits(table) || !origins.isReadable()) {
            return "0";
        }
        List<String> repairs =
                Sql.texts(connection, "SELECT DISTINCT xmin::text FROM " + origins.sql() + " WHERE " + transactions);
        Optional<String> count = repairs.isEmpty() ? Optional.empty() : readable(connection, table);
        return count.map(
                        each -> "CASE WHEN xmin::text" + Sql.isAnyOf(repairs, "text") + " THEN " + each + " ELSE 0 END")
                .orElse("0");
    }

    /** The condition that a row has a marker. It runs on every retained row, so it avoids converting {@code jsonb} to text. */
    public static String isPresent(MappedTable table) {
        return fits(table) && table.column(ColumnRole.HEADERS).type().equals("jsonb")
                ? "jsonb_exists(%s, '%s')".formatted(table.sql(ColumnRole.HEADERS), HeaderText.REPLAY)
                : of(table) + " > 0";
    }

    /** Which replay of its event a record is; 0 for the original. */
    public static int of(ConsumerRecord<?, ?> record) {
        return record.headers().lastHeader(HeaderText.REPLAY) == null
                ? 0
                : HeaderText.of(record.headers(), HEADER)
                        .filter(text -> text.matches("[0-9]{1,9}"))
                        .map(Integer::parseInt)
                        .orElse(1);
    }

    private static Optional<String> readable(Connection connection, MappedTable table) throws SQLException {
        String headers = table.column(ColumnRole.HEADERS).name();
        if (Sql.isTrue(
                connection, "has_column_privilege(?, ?, 'SELECT')", table.id().sql(), headers)) {
            return Optional.of(of(table));
        }
        String function = OutboxStore.locate(connection, table.id()).sql("replay_count");
        return headers.equals("headers")
                        && table.column(ColumnRole.ID).name().equals("id")
                        && table.hasUuids()
                        && Sql.isTrue(
                                connection, HAS_FUNCTION, function, table.id().sql())
                ? Optional.of(function + "(id)")
                : Optional.empty();
    }
}
