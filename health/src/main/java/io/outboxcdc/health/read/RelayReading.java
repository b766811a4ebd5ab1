package io.outboxcdc.health.read;

import io.outboxcdc.health.state.RelayFacts;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the polling relay's backlog, where {@code sql/65_polling.sql} was applied. */
record RelayReading(Connection connection, SuffixSearch search) {

    /**
     * The relay that has lost a topic, or else is furthest behind; empty without relay tables. A failure affects only this reading.
     *
     * @param own the outboxes of the monitored slots; another service's relay need not be readable
     */
    Optional<Reading<RelayFacts>> read(List<TableName> own) {
        try {
            List<Map.Entry<TableName, Boolean>> tables = Sql.list(
                    connection,
                    ServerSql.RELAY_TABLES,
                    row -> Map.entry(new TableName(row.getString(1), row.getString(2)), row.getBoolean(3)),
                    (Object) search.names(connection, "_shard"));
            List<RelayFacts> relays = new ArrayList<>();
            for (Map.Entry<TableName, Boolean> table : tables) {
                if (table.getValue()) {
                    relays.add(read(table.getKey()));
                } else if (relays.isEmpty() && (own.isEmpty() || own.contains(table.getKey()))) {
                    return Optional.of(Reading.unknown(
                            "the monitor's user may not read the relay's tables; apply sql/65_polling.sql"));
                }
            }
            return relays.stream()
                    .max(Comparator.comparing(
                                    (RelayFacts relay) -> !relay.lostTopics().isEmpty())
                            .thenComparingDouble(RelayFacts::oldestSeconds))
                    .map(Reading::known);
        } catch (SQLException e) {
            return Optional.of(Reading.unknown(String.valueOf(e.getMessage())));
        }
    }

    private RelayFacts read(TableName table) throws SQLException {
        int shards = (int) Sql.number(
                connection,
                "SELECT count(*) FROM " + Sql.related(table, "shard").sql());
        TableName topics = Sql.related(table, "relay_topic");
        List<String> lost = new CatalogReader(connection).isReadable(topics)
                ? Sql.texts(
                        connection,
                        "SELECT DISTINCT topic FROM " + topics.sql() + " WHERE lost_at IS NOT NULL ORDER BY 1")
                : List.of();
        RowMapper<RelayFacts> mapper = row -> new RelayFacts(
                row.getLong("waiting"),
                Math.max(0, row.getDouble("oldest")),
                row.getInt("attempts"),
                row.getInt("instances"),
                lost);
        return Sql.list(connection, ServerSql.relay(table, shards), mapper).get(0);
    }
}
