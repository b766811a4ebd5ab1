package io.outboxcdc.pipeline.postgres.table;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.postgres.OutboxStores;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.SupportingTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Findings that are too costly for every sample, and can wait for a lock on the outbox. The caller sets a timeout. */
public final class TableFindings {

    private TableFindings() {}

    /** Checks an outbox's supporting tables, partitioning and retention. An SQL error becomes an informational finding. */
    public static List<Problem> read(Connection connection, TableName outbox, String slot) {
        return read(new OutboxStores(connection), outbox, slot);
    }

    public static List<Problem> read(OutboxStores stores, TableName outbox, String slot) {
        Connection connection = stores.connection();
        List<Problem> findings = new ArrayList<>();
        try {
            OutboxStore store = stores.of(outbox);
            SupportingTables.check(store, outbox).ifPresent(findings::add);
            if (!store.table(SupportingTable.SHARD).exists() || !new CatalogReader(connection).isOfRelay(outbox)) {
                findings.addAll(PartitionMoveCheck.run(connection, outbox));
                findings.addAll(new RetentionCheck(connection, outbox).run(store, slot));
            }
        } catch (SQLException e) {
            findings.add(new Problem(
                    "NOT_CHECKED",
                    Problem.Level.INFO,
                    "table " + outbox.unquoted(),
                    "cannot check the partitioning and retention of " + outbox.unquoted() + ": "
                            + SqlErrors.firstLine(e),
                    "Run outboxctl doctor again later."));
        }
        return findings;
    }

    /** Finds partitioning that makes rows move. PostgreSQL logs a move as a delete and an insert, so the event is published again. */
    static final class PartitionMoveCheck {

        private static final String TREE = """
                WITH RECURSIVE tree AS (
                    SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
                    WHERE nspname = ? AND relname = ? AND relkind = 'p'
                    UNION ALL SELECT inhrelid FROM tree JOIN pg_inherits ON inhparent = tree.oid)
                """;

        /**
         * Selects the partition key's columns from the catalog's dependencies, which unlike {@code partattrs} include the columns of
         * key expressions.
         */
        private static final String KEY_COLUMNS = TREE + """
                SELECT DISTINCT attname, typcategory = 'B' FROM tree
                JOIN pg_depend ON classid = 'pg_class'::regclass AND objid = tree.oid AND refobjid = tree.oid AND deptype = 'i'
                JOIN pg_attribute ON attrelid = tree.oid AND attnum = objsubid JOIN pg_type t ON t.oid = atttypid ORDER BY 1""";

        /**
         * Selects default partitions beside range partitions, which are added routinely. A list's default partition, or one without
         * siblings, usually keeps its rows.
         */
        private static final String DEFAULT_PARTITIONS = TREE + """
                SELECT relname FROM tree JOIN pg_partitioned_table ON partrelid = tree.oid JOIN pg_class c ON c.oid = partdefid
                WHERE partstrat = 'r' AND EXISTS (SELECT FROM pg_inherits WHERE inhparent = tree.oid AND inhrelid <> partdefid)
                ORDER BY 1""";

        /** Matches column names that suggest a status, because the catalog does not show which columns an application updates. */
        private static final Pattern PROGRESS_WORD = Pattern.compile(
                "status|state|stage|relayed|published|processed|sent|delivered"
                        + "|dispatched|handled|completed|done|archived|deleted|updated|modified|attempts?|retry|retries",
                Pattern.CASE_INSENSITIVE);

        private static final Pattern WORD_BOUNDARY = Pattern.compile("[\\W_]|(?<=[a-z])(?=[A-Z])");

        private record KeyColumn(String name, boolean isBoolean) {

            boolean tracksProgress() {
                return isBoolean || WORD_BOUNDARY.splitAsStream(name).anyMatch(PROGRESS_WORD.asMatchPredicate());
            }
        }

        private PartitionMoveCheck() {}

        static List<Problem> run(Connection connection, TableName outbox) throws SQLException {
            String table = "table " + outbox.unquoted();
            List<Problem> findings = new ArrayList<>();
            for (KeyColumn column : Sql.list(
                    connection,
                    KEY_COLUMNS,
                    row -> new KeyColumn(row.getString(1), row.getBoolean(2)),
                    outbox.schema(),
                    outbox.table())) {
                if (column.tracksProgress()) {
                    findings.add(Problem.warning(
                            "PARTITION_KEY_MUTABLE",
                            table,
                            table + " is partitioned by " + column.name()
                                    + ": an UPDATE that moves a row to another partition publishes its event again",
                            "Stop updating " + column.name()
                                    + ", or partition by a column that never changes, such as the creation time."));
                }
            }
            List<String> defaults = Sql.texts(connection, DEFAULT_PARTITIONS, outbox.schema(), outbox.table());
            if (!defaults.isEmpty()) {
                findings.add(
                        Problem.warning(
                                "PARTITION_DEFAULT",
                                table,
                                table + " has the default partition " + defaults.get(0)
                                        + ": moving its rows to new partitions, as pg_partman does, publishes their events again",
                                "Create partitions in advance. Move rows only into a table that is not yet attached or published, then attach it."));
            }
            return findings;
        }
    }
}
