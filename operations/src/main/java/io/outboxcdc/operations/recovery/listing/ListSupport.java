package io.outboxcdc.operations.recovery.listing;

import io.outboxcdc.delivery.table.ListTables;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.sql.internal.task.GapRule;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.store.Home;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.ownerSql;

/** Finds what keeps a pipeline from publishing a recovery list. Each obstacle completes the sentence "Rows are reinserted, because". */
public record ListSupport(Connection connection, OutboxTables captured) {
    private static final String OF_OUTBOX = """
            SELECT CASE
                WHEN (SELECT bool_and(relid <> c.oid) FROM pg_partition_tree(c.oid)
                        JOIN pg_class part ON part.oid = relid JOIN pg_namespace space ON space.oid = part.relnamespace
                        JOIN pg_publication_tables ON (pubname, schemaname, tablename) = (?, space.nspname, part.relname))
                    THEN 'is published under the names of its partitions'
                WHEN ? AND NOT pg_has_role(%s, 'USAGE') THEN 'belongs to a role whose privileges this login lacks'
                WHEN EXISTS (SELECT FROM pg_roles r WHERE rolname = ? AND NOT has_schema_privilege(r.oid, %s, 'USAGE'))
                    THEN 'is in a schema on which the connector lacks USAGE' END
            FROM pg_class c WHERE c.oid = ?::regclass""".formatted(ownerSql("c"), Home.oidSql("c"));

    /** The list's functions read the rows as the owner of the first outbox. */
    private static final String OF_SOURCE = """
            SELECT CASE
                WHEN %1$s <> %2$s THEN 'has another owner than ' || first.oid::regclass
                WHEN source.relrowsecurity AND (source.relforcerowsecurity OR source.relowner <> %1$s) THEN 'forces row-level security on its owner'
                WHEN EXISTS (
                    SELECT FROM pg_attribute WHERE attrelid IN (source.oid, outbox.oid) AND source.oid <> outbox.oid AND attnum > 0 AND NOT attisdropped
                    GROUP BY attname, atttypid HAVING count(*) = 1) THEN 'has other columns than the outbox' END
            FROM pg_class source, pg_class outbox, pg_class first
            WHERE source.oid = ?::regclass AND outbox.oid = ?::regclass AND first.oid = ?::regclass""".formatted(ownerSql("source"), ownerSql("first"));

    private static final String SOURCES =
            "SELECT from_relid::regclass::text FROM %s WHERE target = ? GROUP BY from_relid";

    /** Checks the connector and the outboxes, in auto-commit mode. */
    public Optional<String> obstacle() throws SQLException {
        Optional<String> obstacle = ofSettings();
        if (obstacle.isEmpty()) {
            obstacle = ofOutboxes(true);
        }
        return obstacle.isPresent()
                ? obstacle
                : ofCreation(ListTables.of(
                        connection, captured.selected(connection).get(0).id()));
    }

    /** The obstacles that do not depend on this login. It only reads the catalog. */
    public Optional<String> obstacleForAnyLogin() throws SQLException {
        return ofSettings().isPresent() ? ofSettings() : ofOutboxes(false);
    }

    private Optional<String> ofOutboxes(boolean checksLogin) throws SQLException {
        Optional<String> obstacle = Optional.empty();
        Pipeline pipeline = captured.pipeline();
        List<MappedTable> outboxes = captured.selected(connection);
        for (MappedTable outbox : outboxes) {
            if (obstacle.isEmpty()) {
                obstacle = about(
                        outbox.name(),
                        OF_OUTBOX,
                        pipeline.publication().orElse(""),
                        checksLogin,
                        pipeline.role().orElse(""),
                        outbox.id().sql());
            }
            if (obstacle.isEmpty()) {
                obstacle = ofSource(outbox.name(), outbox, outboxes.get(0));
            }
        }
        return obstacle;
    }

    /** Checks the partitions that have queued rows. A detached one has missed later changes to its outbox. */
    public Optional<String> obstacle(ReplayQueue queue) throws SQLException {
        List<MappedTable> outboxes = captured.selected(connection);
        for (MappedTable outbox : outboxes) {
            for (String source : Sql.texts(connection, SOURCES.formatted(queue.table()), outboxes.indexOf(outbox))) {
                Optional<String> obstacle = ofSource(source, outbox, outboxes.get(0));
                if (obstacle.isPresent()) {
                    return obstacle;
                }
            }
        }
        return Optional.empty();
    }

    private Optional<String> ofSettings() {
        Pipeline pipeline = captured.pipeline();
        if (!pipeline.usesOutboxConnector()) {
            return Optional.of("connector.class is not OutboxConnector");
        }
        if (pipeline.topicPrefix().isEmpty()) {
            return Optional.of("a config provider supplies topic.prefix");
        }
        if (GapRule.letsSlotLead(key -> pipeline.settings().keyword(key, ""))) {
            return Optional.of("lsn.flush.mode or offset.mismatch.strategy lets the slot pass the offset");
        }
        return Optional.empty();
    }

    private Optional<String> ofSource(String source, MappedTable outbox, MappedTable first) throws SQLException {
        if (ListKey.of(connection, outbox, source).isEmpty()) {
            return Optional.of("table " + source + " has no primary key on its event id");
        }
        return about(source, OF_SOURCE, source, outbox.id().sql(), first.id().sql());
    }

    private Optional<String> about(String table, String query, Object... values) throws SQLException {
        return Sql.texts(connection, query, values).stream()
                .findFirst()
                .map(problem -> "table " + table + " " + problem);
    }

    private Optional<String> ofCreation(ListTables tables) throws SQLException {
        return SqlTransactions.rolledBack(connection, () -> {
            try {
                ListInstaller.install(connection, tables, captured);
                return Optional.empty();
            } catch (SQLException e) {
                return Optional.of(
                        "table " + tables.lists().unquoted() + " cannot be created: " + SqlErrors.firstLine(e));
            }
        });
    }
}
