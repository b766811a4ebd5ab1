package io.outboxcdc.router.internal.binlog;

import io.debezium.jdbc.JdbcConnection;
import io.debezium.relational.Table;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Checks that the binlog has the rows that were committed while the task was down. {@link BinlogCoverage} cannot see a filter that
 * was set and removed in that time. Not thread-safe: Debezium's queue calls it under a lock.
 */
final class BinlogBacklog {

    private static final Logger LOG = LoggerFactory.getLogger(BinlogBacklog.class);
    private static final String MISSING_OR_FORBIDDEN = "42";
    private static final long REPEAT_NANOS = Duration.ofSeconds(5).toNanos();

    /** By qualified name. */
    private final Map<String, UnreadRows> tables = new HashMap<>();

    private final JdbcConnection server;

    /** The end of the binlog after the unread rows were listed, so all of them must precede it. */
    private BinlogOffset end;

    private long listedNanos = System.nanoTime();
    private boolean repeats;

    /** Lists the rows that follow an offset, in the tables that have the shipped primary key. */
    BinlogBacklog(Map<String, ?> offset, List<Table> captured, JdbcConnection server) throws SQLException {
        this.server = server;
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
        end = new BinlogCoverage(server).end();
    }

    boolean isEmpty() {
        return tables.isEmpty();
    }

    /** Keeps comparing new rows with the binlog, for a server that may omit rows while the task runs. */
    void repeat() {
        repeats = true;
        tables.values().forEach(UnreadRows::trackNewRows);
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
        // The offset of a snapshot's record does not show how far the binlog was read.
        if (!offset.containsKey("snapshot") && !BinlogOffset.of(offset).isBefore(end)) {
            tables.forEach(this::requireAllRead);
            if (repeats && System.nanoTime() - listedNanos > REPEAT_NANOS) {
                listAgain();
            }
        }
        tables.values().forEach(rows -> rows.label(offset));
        return new SourceRecord(
                record.sourcePartition(),
                offset,
                record.topic(),
                record.kafkaPartition(),
                record.keySchema(),
                record.key(),
                record.valueSchema(),
                record.value(),
                record.timestamp(),
                record.headers());
    }

    private void requireAllRead(String table, UnreadRows rows) {
        String cause = repeats
                ? "If another server writes this table, set log_slave_updates=ON and restart the server. "
                : "A server option such as binlog-ignore-db, or a table without the triggers of outbox.sql, can cause this. ";
        rows.lowest().ifPresent(seq -> {
            throw new ConnectException("The binlog lacks the row with seq " + seq + " of " + table
                    + ", and possibly later rows. " + cause + BinlogCoverage.REPLAY);
        });
    }

    private void listAgain() {
        try {
            for (UnreadRows rows : tables.values()) {
                rows.addNewerRows(server);
            }
            end = new BinlogCoverage(server).end();
            listedNanos = System.nanoTime();
        } catch (SQLException e) {
            // Debezium retries if the cause is an SQLException.
            throw new ConnectException("BinlogReconnectGuard cannot query the server.", e);
        }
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
