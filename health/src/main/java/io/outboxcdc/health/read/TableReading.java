package io.outboxcdc.health.read;

import io.outboxcdc.health.state.InsertCount;
import io.outboxcdc.health.state.OutboxFacts;
import io.outboxcdc.health.state.OutboxFacts.Partition;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.TableFindings;
import io.outboxcdc.sql.TableName;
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
record TableReading(Connection connection, String slot) {

    /** The default in {@code sql/25_upkeep.sql}. */
    private static final double MAKE_AHEAD_SECONDS = 7 * 86_400;

    private static final String MAY_CALL =
            "SELECT coalesce(has_function_privilege(to_regprocedure(?), 'EXECUTE'), false)";
    private static final String DELETION = "SELECT reason FROM %s(?::name, false) AS reason WHERE reason IS NOT NULL";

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
        return new OutboxFacts(
                all.stream().mapToLong(OutboxFacts::estimatedRows).sum(),
                all.stream().mapToLong(OutboxFacts::bytes).sum(),
                first.partitions(),
                first.aheadSeconds(),
                first.makeAheadSeconds(),
                Optional.of(inserts(tables)),
                all.stream().flatMap(facts -> facts.findings().stream()).toList(),
                first.serverOffsets(),
                deletion(tables));
    }

    /** Cheap enough for every sample, and waits for no lock. */
    InsertCount inserts(List<TableName> tables) throws SQLException {
        long rows = 0;
        for (TableName table : tables) {
            rows += Sql.first(connection, ServerSql.WRITES, row -> row.getLong(1), table.sql())
                    .orElse(0L);
        }
        return new InsertCount(rows, System.currentTimeMillis());
    }

    /** What the outboxes have recorded of deletions; see {@code sql/24_deletions.sql}. It waits for no lock on an outbox. */
    Optional<String> deletion(List<TableName> tables) {
        for (TableName table : tables) {
            try {
                String function = OutboxStore.locate(connection, table).sql("deleted_events");
                Optional<String> reason = Sql.isTrue(connection, MAY_CALL, function + "(name, boolean)")
                        ? Sql.texts(connection, DELETION.formatted(function), slot).stream()
                                .findFirst()
                        : Optional.empty();
                if (reason.isPresent()) {
                    return reason;
                }
            } catch (SQLException e) {
                // A schema that is locked or closed to this role must not make the server count as unreadable.
                return Optional.empty();
            }
        }
        return Optional.empty();
    }

    static boolean hasServerOffsets(Connection connection, TableName outbox) throws SQLException {
        return OutboxStore.probe(connection, outbox, SERVER_OFFSET).exists();
    }

    private OutboxFacts read(TableName table) throws SQLException {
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
                ahead.isEmpty() ? MAKE_AHEAD_SECONDS : makeAhead(OutboxStore.probe(connection, table, UPKEEP)),
                Optional.empty(),
                TableFindings.read(connection, table, slot),
                hasServerOffsets(connection, table),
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
                ? Sql.first(connection, ServerSql.MAKE_AHEAD.formatted(upkeep.sql()), row -> row.getDouble(1))
                        .orElse(MAKE_AHEAD_SECONDS)
                : MAKE_AHEAD_SECONDS;
    }
}
