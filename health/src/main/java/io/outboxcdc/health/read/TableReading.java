package io.outboxcdc.health.read;

import io.outboxcdc.health.state.InsertCount;
import io.outboxcdc.health.state.OutboxFacts;
import io.outboxcdc.health.state.OutboxFacts.Partition;
import io.outboxcdc.pipeline.postgres.OutboxStores;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.TableFindings;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.Home;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SERVER_OFFSET;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.UPKEEP;

/** Reads the size, partitions and findings of a slot's outboxes. */
record TableReading(OutboxStores stores, String slot) {

    /** The default in {@code sql/25_upkeep.sql}. */
    private static final double MAKE_AHEAD_SECONDS = 7 * 86_400;

    /** An outbox's inserts, and whether this role may ask about its deletions. to_regprocedure would fail without USAGE of the schema. */
    private static final String WRITES = """
            SELECT inserted, EXISTS (SELECT FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace WHERE (nspname, proname) = (?::name, ?::name)
                AND has_schema_privilege(n.oid, 'USAGE') AND has_function_privilege(p.oid, 'EXECUTE'))
            FROM (%s) AS writes (inserted)""".formatted(ServerSql.WRITES);

    private static final String DELETED_EVENTS = "deleted_events";

    private static final String DELETION = "SELECT reason FROM %s(?::name, false) AS reason WHERE reason IS NOT NULL";

    private record Writes(long inserted, boolean recordsDeletions) {}

    /** The outbox or one of its partitions. */
    private record Relation(Optional<Partition> partition, long rows, long bytes) {}

    /** The sum of a slot's outboxes, with the partition horizon of the one that runs out first. */
    OutboxFacts read(List<TableName> tables) throws SQLException {
        List<OutboxFacts> all = new ArrayList<>();
        for (TableName table : tables) {
            all.add(read(table));
        }
        OutboxFacts first = Collections.min(
                all, Comparator.comparingDouble(facts -> facts.aheadRatio().orElse(Double.POSITIVE_INFINITY)));
        OutboxFacts sum = new OutboxFacts(
                all.stream().mapToLong(OutboxFacts::estimatedRows).sum(),
                all.stream().mapToLong(OutboxFacts::bytes).sum(),
                first.partitions(),
                first.aheadSeconds(),
                first.makeAheadSeconds(),
                Optional.empty(),
                all.stream().flatMap(facts -> facts.findings().stream()).toList(),
                first.serverOffsets(),
                Optional.empty());
        return withWrites(sum, tables);
    }

    /** Updates the inserts and the deletions. Cheap enough for every sample, and waits for no lock on an outbox. */
    OutboxFacts withWrites(OutboxFacts known, List<TableName> tables) throws SQLException {
        long rows = 0;
        Optional<String> deletion = Optional.empty();
        for (TableName table : tables) {
            Home home = stores.of(table).home();
            Writes writes = Sql.list(
                            stores.connection(),
                            WRITES,
                            row -> new Writes(row.getLong(1), row.getBoolean(2)),
                            home.schema(),
                            table.related(DELETED_EVENTS).table(),
                            table.sql())
                    .getFirst();
            rows += writes.inserted();
            if (deletion.isEmpty() && writes.recordsDeletions()) {
                deletion = deletion(home);
            }
        }
        return known.with(new InsertCount(rows, System.currentTimeMillis()), deletion);
    }

    /** What an outbox has recorded of deletions; see {@code sql/24_deletions.sql}. */
    private Optional<String> deletion(Home home) {
        try {
            return Sql.texts(stores.connection(), DELETION.formatted(home.sql(DELETED_EVENTS)), slot).stream()
                    .findFirst();
        } catch (SQLException e) {
            // A locked supporting table must not make the server count as unreadable.
            return Optional.empty();
        }
    }

    private OutboxFacts read(TableName table) throws SQLException {
        Connection connection = stores.connection();
        OutboxStore store = stores.of(table);
        List<Relation> relations =
                Sql.list(connection, ServerSql.OUTBOX, TableReading::relation, table.sql(), table.sql());
        List<Partition> partitions =
                relations.stream().flatMap(each -> each.partition.stream()).toList();
        Optional<Double> ahead = partitions.isEmpty()
                ? Optional.empty()
                : Sql.first(connection, ServerSql.PARTITIONS_AHEAD, row -> row.getDouble(1), table.sql());
        return new OutboxFacts(
                relations.stream().mapToLong(Relation::rows).sum(),
                relations.stream().mapToLong(Relation::bytes).sum(),
                partitions,
                ahead.map(OptionalDouble::of).orElse(OptionalDouble.empty()),
                ahead.isEmpty() ? MAKE_AHEAD_SECONDS : makeAhead(store.table(UPKEEP)),
                Optional.empty(),
                TableFindings.read(stores, table, slot),
                store.table(SERVER_OFFSET).exists(),
                Optional.empty());
    }

    private static Relation relation(ResultSet row) throws SQLException {
        String name = row.getString("name");
        Optional<Partition> partition =
                Optional.ofNullable(row.getString("bounds")).map(bounds -> new Partition(name, bounds));
        return new Relation(partition, row.getLong("rows"), row.getLong("bytes"));
    }

    private double makeAhead(StoredTable upkeep) throws SQLException {
        return upkeep.isReadable()
                ? Sql.first(stores.connection(), ServerSql.MAKE_AHEAD.formatted(upkeep.sql()), row -> row.getDouble(1))
                        .orElse(MAKE_AHEAD_SECONDS)
                : MAKE_AHEAD_SECONDS;
    }
}
