package io.outboxcdc.router;

import io.debezium.jdbc.JdbcConnection;
import io.debezium.relational.Table;
import io.outboxcdc.router.internal.offset.SourceOffset;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Checks that the binlog has the rows that were committed while the task was down. {@link BinlogCoverage} cannot see a filter that
 * was set and removed in that time. Not thread-safe: Debezium's queue calls it under a lock.
 *
 * @param tables by qualified name
 * @param end the end of the binlog after the unread rows were listed, so all of them must precede it
 */
record BinlogBacklog(Map<String, UnreadRows> tables, BinlogOffset end) {

    private static final Logger LOG = LoggerFactory.getLogger(BinlogBacklog.class);
    private static final String MISSING_OR_FORBIDDEN = "42";

    /** Covers the tables that have the shipped primary key. */
    static BinlogBacklog after(Map<String, ?> offset, List<Table> captured, JdbcConnection server) throws SQLException {
        Map<String, UnreadRows> tables = new HashMap<>();
        for (Table table : captured) {
            if (table.primaryKeyColumnNames().equals(List.of(UnreadRows.COLUMN))
                    && table.isAutoIncremented(UnreadRows.COLUMN)) {
                try {
                    tables.put(table.id().toString(), UnreadRows.after(offset, table.id(), server));
                } catch (SQLException e) {
                    // The table may have been renamed or dropped since the offset, and its events must still be
                    // delivered.
                    if (!String.valueOf(e.getSQLState()).startsWith(MISSING_OR_FORBIDDEN)) {
                        throw e;
                    }
                    LOG.warn(
                            "Cannot read {} (SQLSTATE {}), so rows that the binlog omits are not detected.",
                            table.id(),
                            e.getSQLState());
                }
            }
        }
        return new BinlogBacklog(tables, new BinlogCoverage(server).end());
    }

    /** Returns the record with a labelled offset. Throws if it is past the backlog and a row is still unread. */
    SourceRecord check(SourceRecord record) {
        if (tables.isEmpty() || record.sourceOffset() == null) {
            return record;
        }
        if ("c".equals(field(record.value(), "op"))) {
            markRead(record);
        }
        Map<String, Object> offset = new HashMap<>(record.sourceOffset());
        tables.forEach((name, rows) -> {
            // The offset of a snapshot's record does not show how far the binlog was read.
            if (rows.lowest().isPresent()
                    && !offset.containsKey("snapshot")
                    && !BinlogOffset.of(offset).isBefore(end)) {
                throw new ConnectException(
                        "The binlog lacks the row with seq " + rows.lowest().getAsLong() + " of " + name
                                + ", and possibly later rows. A server option such as binlog-ignore-db can cause this. "
                                + BinlogCoverage.REPLAY);
            }
            rows.label(offset);
        });
        return SourceOffset.replaced(record, offset);
    }

    private void markRead(SourceRecord insert) {
        Object source = field(insert.value(), "source");
        String logged = field(source, "db") + "." + field(source, "table");
        // With lower_case_table_names, Debezium's schema has the name in lower case.
        String name = tables.containsKey(logged) ? logged : logged.toLowerCase(Locale.ROOT);
        UnreadRows rows = tables.get(name);
        if (rows == null) {
            return;
        }
        if (field(field(insert.value(), "after"), UnreadRows.COLUMN) instanceof Number seq) {
            rows.markRead(seq.longValue());
        } else {
            LOG.warn("The records of {} have no column seq, so rows that the binlog omits are not detected.", name);
            tables.remove(name);
        }
    }

    private static @Nullable Object field(@Nullable Object value, String name) {
        return value instanceof Struct struct && struct.schema().field(name) != null ? struct.get(name) : null;
    }
}
