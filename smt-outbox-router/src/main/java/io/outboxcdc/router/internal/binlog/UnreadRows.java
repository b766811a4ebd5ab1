package io.outboxcdc.router.internal.binlog;

import io.debezium.jdbc.JdbcConnection;
import io.debezium.relational.TableId;

import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * The rows of a MySQL outbox that were committed before the task started, and have not come from the binlog yet. Not thread-safe.
 *
 * <p>Each offset stores the highest {@code seq} that was read, and the lowest that is unread. Those two suffice for the next task:
 * no transaction spans a server restart, so once a row from after an omission is read, the lowest unread row is an omitted one.
 */
final class UnreadRows {

    static final String COLUMN = "seq";

    private static final int ROWS_PER_QUERY = 10_000;
    private static final int ROWS_PER_BLOCK = 4096;

    private final String table;
    private final String highestLabel;
    private final String unreadLabel;

    /** One bit for each row, by the first {@code seq} of its block, so that a long backlog takes little memory. */
    private final NavigableMap<Long, BitSet> unread = new TreeMap<>();

    /** The rows above {@link #listed} that were read, if the table is to be listed again. */
    private Optional<Set<Long>> readAhead = Optional.empty();

    private long highest;
    private long listed;

    private UnreadRows(TableId id) {
        table = "`" + id.catalog().replace("`", "``") + "`.`" + id.table().replace("`", "``") + "`";
        highestLabel = "outbox_highest_seq." + id;
        unreadLabel = "outbox_unread_seq." + id;
    }

    /** Lists the rows that follow an offset. If it has no labels, as after a snapshot, no row counts as unread. */
    static UnreadRows after(Map<String, ?> offset, TableId table, JdbcConnection server) throws SQLException {
        UnreadRows rows = new UnreadRows(table);
        if (offset.get(rows.highestLabel) instanceof Number highest) {
            rows.highest = highest.longValue();
            rows.listed = rows.highest;
            rows.addNewerRows(server);
        } else {
            rows.select(server, "ORDER BY seq DESC LIMIT 1").forEach(rows::markRead);
            rows.listed = rows.highest;
        }
        if (offset.get(rows.unreadLabel) instanceof Number lowest) {
            rows.select(server, "WHERE seq = " + lowest).forEach(rows::add);
        }
        return rows;
    }

    void trackNewRows() {
        readAhead = Optional.of(new HashSet<>());
    }

    void markRead(long seq) {
        if (seq > listed && readAhead.isPresent()) {
            readAhead.get().add(seq);
        }
        highest = Math.max(highest, seq);
        int bit = Math.floorMod(seq, ROWS_PER_BLOCK);
        unread.computeIfPresent(seq - bit, (first, block) -> {
            block.clear(bit);
            return block.isEmpty() ? null : block;
        });
    }

    OptionalLong lowest() {
        Map.Entry<Long, BitSet> block = unread.firstEntry();
        return block == null
                ? OptionalLong.empty()
                : OptionalLong.of(block.getKey() + block.getValue().nextSetBit(0));
    }

    void label(Map<String, Object> offset) {
        offset.put(highestLabel, highest);
        lowest().ifPresent(seq -> offset.put(unreadLabel, seq));
    }

    void addNewerRows(JdbcConnection server) throws SQLException {
        Set<Long> read = readAhead.orElseGet(HashSet::new);
        List<Long> page;
        do {
            page = select(server, "WHERE seq > " + listed + " ORDER BY seq LIMIT " + ROWS_PER_QUERY);
            for (long seq : page) {
                if (!read.contains(seq)) {
                    add(seq);
                }
                listed = seq;
            }
        } while (page.size() == ROWS_PER_QUERY);
        listed = Math.max(listed, highest);
        read.clear();
    }

    private void add(long seq) {
        int bit = Math.floorMod(seq, ROWS_PER_BLOCK);
        unread.computeIfAbsent(seq - bit, first -> new BitSet()).set(bit);
    }

    private List<Long> select(JdbcConnection server, String clauses) throws SQLException {
        List<Long> found = new ArrayList<>();
        server.commit();
        try (Statement statement = server.connection().createStatement()) {
            // A server that defaults to READ UNCOMMITTED would list rows that then roll back.
            statement.execute("SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
            server.query("SELECT seq FROM " + table + " " + clauses, rows -> {
                while (rows.next()) {
                    found.add(rows.getLong(1));
                }
            });
        } finally {
            // Debezium keeps this connection, and an open transaction would block DDL on the table.
            server.commit();
        }
        return found;
    }
}
