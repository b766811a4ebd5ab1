package io.outboxcdc.monitor.read;

import io.outboxcdc.admin.catalog.Queries;
import io.outboxcdc.monitor.core.Reading;
import io.outboxcdc.monitor.core.RelayFacts;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** What waits for the polling relay, where {@code sql/65_polling.sql} was applied. */
final class RelayReading {

    private final Connection connection;

    RelayReading(Connection connection) {
        this.connection = connection;
    }

    /** Empty without the relay's tables. A failure costs this answer alone. */
    Optional<Reading<RelayFacts>> read() {
        try {
            Queries queries = new Queries(connection);
            Optional<Boolean> readable = queries.first(ServerSql.MAY_READ_RELAY, row -> row.getBoolean(1));
            if (!readable.orElse(false)) {
                return readable.map(denied -> Reading.unknown(
                        "the monitor's user may not read the relay's tables; apply sql/65_polling.sql"));
            }
            int shards = queries.list("SELECT count(*) FROM public.outbox_shard", row -> row.getInt(1))
                    .get(0);
            return queries.first(
                    ServerSql.relay(shards),
                    row -> Reading.known(new RelayFacts(
                            row.getLong("waiting"),
                            Math.max(0, row.getDouble("oldest")),
                            row.getInt("attempts"),
                            row.getInt("instances"))));
        } catch (SQLException e) {
            return Optional.of(Reading.unknown(String.valueOf(e.getMessage())));
        }
    }
}
