package io.outboxcdc.monitor.read;

import io.outboxcdc.admin.catalog.Queries;
import io.outboxcdc.monitor.core.OutboxFacts;
import io.outboxcdc.monitor.core.OutboxFacts.Partition;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;

/** How large an outbox is. */
final class TableReading {

    /** As {@code sql/25_upkeep.sql} sets it. */
    private static final double MAKE_AHEAD_SECONDS = 7 * 86_400;

    private final Connection connection;

    TableReading(Connection connection) {
        this.connection = connection;
    }

    OutboxFacts read(String table) throws SQLException {
        long rows = 0;
        long bytes = 0;
        List<Partition> partitions = new ArrayList<>();
        try (PreparedStatement query = connection.prepareStatement(ServerSql.OUTBOX)) {
            query.setString(1, table);
            query.setString(2, table);
            try (ResultSet row = query.executeQuery()) {
                while (row.next()) {
                    rows += row.getLong("rows");
                    bytes += row.getLong("bytes");
                    String bounds = row.getString("bounds");
                    if (bounds != null) {
                        partitions.add(new Partition(row.getString("name"), bounds));
                    }
                }
            }
        }
        OptionalDouble ahead = partitions.isEmpty() ? OptionalDouble.empty() : ahead(table);
        return new OutboxFacts(rows, bytes, partitions, ahead, ahead.isEmpty() ? MAKE_AHEAD_SECONDS : makeAhead());
    }

    private OptionalDouble ahead(String table) throws SQLException {
        return new Queries(connection)
                .first(ServerSql.PARTITIONS_AHEAD, row -> OptionalDouble.of(row.getDouble(1)), table)
                .orElse(OptionalDouble.empty());
    }

    private double makeAhead() throws SQLException {
        Queries queries = new Queries(connection);
        return queries.first(ServerSql.MAY_READ_UPKEEP, row -> row.getBoolean(1))
                        .orElse(false)
                ? queries.first(ServerSql.MAKE_AHEAD, row -> row.getDouble(1)).orElse(MAKE_AHEAD_SECONDS)
                : MAKE_AHEAD_SECONDS;
    }
}
