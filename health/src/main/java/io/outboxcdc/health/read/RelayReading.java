package io.outboxcdc.health.read;

import io.outboxcdc.health.state.RelayFacts;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.postgres.OutboxStores;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.RELAY;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.RELAY_TOPIC;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SHARD;

/** Reads the polling relay's backlog, where {@code sql/65_polling.sql} was applied. */
record RelayReading(OutboxStores stores, SuffixSearch search) {

    /**
     * The relay that has lost a topic, or else is furthest behind; empty without relay tables. A failure affects only this reading.
     *
     * @param own the outboxes of the monitored slots; another service's relay need not be readable
     */
    Optional<Reading<RelayFacts>> read(List<TableName> own) {
        try {
            List<RelayFacts> relays = new ArrayList<>();
            boolean ownIsUnreadable = false;
            for (TableName outbox : search.outboxes(stores, RELAY)) {
                OutboxStore store = stores.of(outbox);
                if (store.canRead(SHARD, RELAY)) {
                    relays.add(read(outbox, store));
                } else if (store.table(SHARD).exists()) {
                    ownIsUnreadable |= own.isEmpty() || own.contains(outbox);
                }
            }
            if (relays.isEmpty() && ownIsUnreadable) {
                return Optional.of(Reading.unknown(
                        "the monitor's user may not read the relay's tables; apply sql/65_polling.sql"));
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

    private RelayFacts read(TableName table, OutboxStore store) throws SQLException {
        Connection connection = stores.connection();
        int shards = (int)
                Sql.number(connection, "SELECT count(*) FROM " + store.home().sql(SHARD));
        StoredTable topics = store.table(RELAY_TOPIC);
        List<String> lost = topics.isReadable()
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
        return Sql.list(connection, ServerSql.relay(table, store.home(), shards), mapper)
                .get(0);
    }
}
