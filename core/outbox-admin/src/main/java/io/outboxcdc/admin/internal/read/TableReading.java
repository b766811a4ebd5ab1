package io.outboxcdc.admin.internal.read;

import io.outboxcdc.admin.catalog.CatalogReader;
import io.outboxcdc.admin.catalog.Queries;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.state.InsertCount;
import io.outboxcdc.admin.internal.state.OutboxFacts;
import io.outboxcdc.admin.internal.state.OutboxFacts.Partition;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/** Reads the size, partitions and findings of a slot's outboxes. */
final class TableReading {

    /** The default in {@code sql/25_upkeep.sql}. */
    private static final double MAKE_AHEAD_SECONDS = 7 * 86_400;

    private final Connection connection;
    private final String slot;

    TableReading(Connection connection, String slot) {
        this.slot = slot;
        this.connection = connection;
    }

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
                all.stream()
                        .flatMap(facts -> facts.inserts().stream())
                        .reduce((one, other) -> new InsertCount(one.rows() + other.rows(), other.millis())),
                all.stream().flatMap(facts -> facts.findings().stream()).toList(),
                first.serverOffsets());
    }

    static boolean hasServerOffsets(Connection connection, TableId outbox) throws SQLException {
        return Sql.exists(connection, Sql.related(outbox, "server_offset"), "offset_val");
    }

    private OutboxFacts read(TableName name) throws SQLException {
        String table = name.sql();
        long rows = 0;
        long bytes = 0;
        long inserted = 0;
        List<Partition> partitions = new ArrayList<>();
        try (PreparedStatement query = connection.prepareStatement(ServerSql.OUTBOX)) {
            query.setString(1, table);
            query.setString(2, table);
            try (ResultSet row = query.executeQuery()) {
                while (row.next()) {
                    rows += row.getLong("rows");
                    inserted += row.getLong("inserted");
                    bytes += row.getLong("bytes");
                    String bounds = row.getString("bounds");
                    if (bounds != null) {
                        partitions.add(new Partition(row.getString("name"), bounds));
                    }
                }
            }
        }
        OptionalDouble ahead = partitions.isEmpty() ? OptionalDouble.empty() : ahead(table);
        return new OutboxFacts(
                rows,
                bytes,
                partitions,
                ahead,
                ahead.isEmpty() ? MAKE_AHEAD_SECONDS : makeAhead(name),
                Optional.of(new InsertCount(inserted, System.currentTimeMillis())),
                TableFindings.read(connection, new TableId(name.schema(), name.table()), slot),
                hasServerOffsets(connection, new TableId(name.schema(), name.table())));
    }

    private OptionalDouble ahead(String table) throws SQLException {
        return new Queries(connection)
                .first(ServerSql.PARTITIONS_AHEAD, row -> OptionalDouble.of(row.getDouble(1)), table)
                .orElse(OptionalDouble.empty());
    }

    private double makeAhead(TableName table) throws SQLException {
        return new CatalogReader(connection)
                        .isReadable(new TableId(
                                table.schema(), table.related("upkeep").table()))
                ? new Queries(connection)
                        .first(
                                ServerSql.MAKE_AHEAD.formatted(
                                        table.related("upkeep").sql()),
                                row -> row.getDouble(1))
                        .orElse(MAKE_AHEAD_SECONDS)
                : MAKE_AHEAD_SECONDS;
    }
}
