package io.outboxcdc.pipeline.postgres.slot;

import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.OutboxStores;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;

/**
 * When a recovery last accounted for every row of a slot's outboxes, and up to which transaction any comparison has. The mark is a
 * line in the comment on each table's row type, because any role can read that, and it needs no object in the user's schema. The
 * transaction of a registered slot is in {@code outbox_slot} instead, where retention reads it.
 */
public record ComparisonMark(Connection connection, String slot) {
    private static final AdvisoryLock LOCK = new AdvisoryLock("outboxctl comparison mark");

    private static final String STORED = """
            SELECT concat((SELECT obj_description(reltype, 'pg_type') FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
                WHERE nspname = ? AND relname = ?)), (%s)""";

    private static final String NOW =
            "SELECT to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS.US \"UTC\"')";

    /**
     * The marks of a slot.
     *
     * @param recovered the latest recovery, as text that sorts by time. Empty text if there was none
     * @param before the rows of earlier transactions are accounted for; empty unless that is recorded for each outbox
     * @param registered whether each outbox has a registry, which then records that from the start
     */
    public record Marks(String recovered, Optional<Long> before, boolean registered) {
        public static final Marks NONE = new Marks("", Optional.empty(), false);
    }

    /** The lines of an outbox's comment, and the transaction in its registry. */
    private record Stored(List<String> lines, Optional<Long> registered) {}

    public Marks read(List<TableName> outboxes) throws SQLException {
        return read(new OutboxStores(connection), outboxes);
    }

    public Marks read(OutboxStores stores, List<TableName> outboxes) throws SQLException {
        List<String> recoveries = new ArrayList<>();
        List<Long> compared = new ArrayList<>();
        boolean registered = true;
        for (TableName outbox : outboxes) {
            Stored stored = stored(stores.of(outbox).table(SLOT));
            stored.lines().stream()
                    .filter(line -> line.startsWith(recoveredPrefix()))
                    .forEach(recoveries::add);
            registered &= stored.registered().isPresent();
            stored.registered().or(() -> comparedIn(stored.lines())).ifPresent(compared::add);
        }
        return new Marks(
                recoveries.stream().max(Comparator.naturalOrder()).orElse(""),
                compared.stream().min(Long::compare).filter(any -> compared.size() == outboxes.size()),
                registered);
    }

    /** Needs the privileges of the table's owner, and a connection in auto-commit mode. */
    public void writeRecovered(TableName outbox, long before) throws SQLException {
        if (stored(outbox).registered().isPresent()) {
            writeCompared(outbox, before);
        }
        // Also for a registered slot, because a monitor may be unable to read the registry.
        replaceLine(outbox, comparedPrefix(), Long.toString(before));
        replaceLine(outbox, recoveredPrefix(), Sql.text(connection, NOW));
    }

    /** For a registered slot, the monitor's privileges suffice. Otherwise it needs what {@link #writeRecovered} does. */
    public void writeCompared(TableName outbox, long before) throws SQLException {
        if (stored(outbox).registered().isPresent()) {
            String update = "UPDATE %s SET compared_xid = greatest(compared_xid, ?) WHERE slot_name = ?";
            Sql.execute(connection, update.formatted(SLOT.sql(connection, outbox)), before, slot);
        } else {
            replaceLine(outbox, comparedPrefix(), Long.toString(before));
        }
    }

    private Stored stored(TableName outbox) throws SQLException {
        return stored(OutboxStore.probe(connection, outbox, SLOT));
    }

    private Stored stored(StoredTable registry) throws SQLException {
        String registered = registry.isReadable() && registry.has("compared_xid")
                ? "SELECT compared_xid FROM " + registry.sql() + " WHERE slot_name = " + Sql.literal(slot)
                : "NULL::bigint";
        RowMapper<Stored> stored =
                row -> new Stored(row.getString(1).lines().toList(), Optional.ofNullable(row.getObject(2, Long.class)));
        return Sql.list(
                        connection,
                        STORED.formatted(registered),
                        stored,
                        registry.outbox().schema(),
                        registry.outbox().table())
                .getFirst();
    }

    private Optional<Long> comparedIn(List<String> lines) {
        return lines.stream()
                .filter(line -> line.matches(Pattern.quote(comparedPrefix()) + "[0-9]{1,18}"))
                .map(line -> Long.parseLong(line.substring(comparedPrefix().length())))
                .findFirst();
    }

    /** Other lines of the comment are kept. */
    private void replaceLine(TableName outbox, String prefix, String value) throws SQLException {
        SqlTransactions.run(connection, () -> {
            // Shards share the comment.
            LOCK.acquireForTransaction(connection);
            List<String> lines = new ArrayList<>(stored(outbox).lines());
            lines.removeIf(line -> line.startsWith(prefix));
            lines.add(prefix + value);
            Sql.execute(connection, "COMMENT ON TYPE " + outbox.sql() + " IS " + Sql.literal(String.join("\n", lines)));
        });
    }

    private String comparedPrefix() {
        return "outboxctl compared slot " + slot + " before transaction ";
    }

    private String recoveredPrefix() {
        return "outboxctl recovered slot " + slot + " at ";
    }
}
