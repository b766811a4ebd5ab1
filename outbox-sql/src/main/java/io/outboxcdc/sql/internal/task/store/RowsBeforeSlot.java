package io.outboxcdc.sql.internal.task.store;

import io.outboxcdc.sql.internal.task.Jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Whether an outbox has rows that were written before an idle slot, which a connector without an offset would skip.
 *
 * @param table quoted and qualified
 */
public record RowsBeforeSlot(Connection connection, String table, String slot) {

    /** One statement, so that both ages have one reference point. It does not read the slot if the table is empty. */
    private static final String EXIST = "SELECT FROM %s WHERE age(xmin) > (%s) LIMIT 1";

    /** Streaming keeps a large transaction from spilling to the server's disk. */
    private static final String FIRST_CHANGES = """
            pg_logical_slot_peek_binary_changes(?, NULL, 10000,
                'proto_version', '2', 'streaming', 'on', 'publication_names', quote_ident(?))""";

    /** Every row precedes a slot that has no change. */
    private static final String OLDEST_CHANGE = "SELECT coalesce(max(age(xid)), 0) FROM " + FIRST_CHANGES;

    private static final String HORIZON = "SELECT age(catalog_xmin) FROM pg_replication_slots WHERE slot_name = ?";

    /** Errs on the low side: the inserts include those that rolled back, and a vacuum can count a live row twice. */
    private static final String COUNTED_ROWS = """
            SELECT sum(greatest(reltuples::bigint, least(pg_stat_get_live_tuples(oid), pg_stat_get_tuples_inserted(oid))))
            FROM pg_class WHERE relkind = 'r' AND (oid = ?::oid OR oid IN (SELECT relid FROM pg_partition_tree(?::oid)))""";

    private static final String FEWER_INSERTS = "SELECT FROM " + FIRST_CHANGES
            + " HAVING count(*) < 10000 AND count(*) FILTER (WHERE get_byte(data, 0) = ascii('I')) < ?";

    /** The position by which the operator's statement names the slot. A slot that is created later has another. */
    public static String position(Connection connection, String slot) throws SQLException {
        String query = "SELECT confirmed_flush_lsn FROM pg_replication_slots WHERE slot_name = ?";
        return Jdbc.first(connection, query, row -> row.getString(1), slot).orElse("");
    }

    /** Needs REPLICATION and SELECT. */
    public boolean exist(String publication) throws SQLException {
        return finds(EXIST.formatted(table, OLDEST_CHANGE), slot, publication);
    }

    /** Needs no REPLICATION, but misses the rows since the server's oldest slot, from which a new one inherits its horizon. */
    public boolean existBeforeHorizon() throws SQLException {
        return finds(EXIST.formatted(table, HORIZON), slot);
    }

    /** Needs no SELECT, but misses rows that the statistics have not counted, and all of them if the slot has a long backlog. */
    public boolean outnumberInserts(long tableOid, String publication) throws SQLException {
        // The slot is read second, so it has every later row that was counted.
        long rows = Jdbc.first(connection, COUNTED_ROWS, row -> row.getLong(1), tableOid, tableOid)
                .orElse(0L);
        return rows > 0 && finds(FEWER_INSERTS, slot, publication, rows);
    }

    private boolean finds(String query, Object... values) throws SQLException {
        return Jdbc.first(connection, query, row -> true, values).isPresent();
    }
}
