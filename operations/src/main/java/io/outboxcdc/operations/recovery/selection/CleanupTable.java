package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.rule.Route;
import io.outboxcdc.delivery.rule.TopicCleanup;
import io.outboxcdc.delivery.rule.TopicCleanup.Compaction;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What Kafka may have removed from the topics of each aggregate type. */
record CleanupTable(Map<String, TopicCleanup> byType) {
    static final CleanupTable EMPTY = new CleanupTable(Map.of());

    private static final String CREATE = """
            DROP TABLE IF EXISTS pg_temp.cleanup;
            CREATE TEMPORARY TABLE cleanup (aggregate_type text, compacted boolean, expired_until timestamptz)""";
    private static final String INSERT =
            "INSERT INTO pg_temp.cleanup VALUES (?, nullif(?, 'UNKNOWN')::boolean, ?::timestamptz)";

    static CleanupTable of(List<Route> routes, Map<String, TopicCleanup> byTopic) {
        TopicCleanup unreadable = new TopicCleanup(
                Compaction.UNKNOWN, Optional.of(Instant.now().plus(Duration.ofHours(1))), Optional.empty());
        Map<String, TopicCleanup> byType = new HashMap<>();
        for (Route route : routes) {
            TopicCleanup cleanup = route.facts().containsKey(Fact.NOT_SEARCHED)
                    ? unreadable
                    : TopicCleanup.of(byTopic, route::expects);
            byType.merge(route.type(), cleanup, TopicCleanup::or);
        }
        return new CleanupTable(byType);
    }

    boolean isEmpty() {
        return byType.values().stream().allMatch(TopicCleanup.NONE::equals);
    }

    /** Fills the temporary table {@code cleanup}, in which {@code compacted} is NULL if it is unknown. */
    void load(Connection connection) throws SQLException {
        Sql.execute(connection, CREATE);
        for (Map.Entry<String, TopicCleanup> type : byType.entrySet()) {
            TopicCleanup cleanup = type.getValue();
            Sql.execute(
                    connection,
                    INSERT,
                    type.getKey(),
                    cleanup.compaction().name(),
                    cleanup.removedUntil().map(Instant::toString).orElse(null));
        }
        Sql.execute(connection, "ANALYZE pg_temp.cleanup");
    }
}
