package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.ShardPublication;
import io.outboxcdc.pipeline.postgres.catalog.ShardReader;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tells a pipeline's former connectors from its new ones while the number of shards changes. Only the publications show that. */
public record FormerConnectors(ConnectClient connect, Optional<DatabaseAddress> database) {
    /** Whether these connectors belong to different numbers of shards. */
    public static boolean mayBeAmong(List<String> names) {
        return names.stream().map(name -> Shard.of(name).count()).distinct().count() > 1;
    }

    /** Those whose publication is closed or dropped. Empty unless the database shows that others have taken over. */
    public List<String> among(List<String> names) {
        if (database.isEmpty()) {
            return List.of();
        }
        List<String> former = new ArrayList<>();
        try (Connection connection = database.get().connect(Duration.ofSeconds(10))) {
            for (String name : names) {
                Optional<String> publication =
                        connect.config(name).map(Pipeline::of).flatMap(Pipeline::publication);
                if (publication.isPresent() && isFormer(connection, publication.get())) {
                    former.add(name);
                }
            }
        } catch (SQLException e) {
            // A connector is often stopped because its database is down.
            return List.of();
        }
        return former.equals(names) ? List.of() : former;
    }

    private static boolean isFormer(Connection connection, String publication) throws SQLException {
        return !Sql.hasRows(connection, "SELECT FROM pg_publication WHERE pubname = ?", publication)
                || new ShardReader(connection)
                        .publications(publication).stream()
                                .filter(each -> each.shard().slot().equals(publication))
                                .anyMatch(each -> each.phase() == ShardPublication.Phase.DRAINING
                                        || each.phase() == ShardPublication.Phase.DRAINED);
    }
}
