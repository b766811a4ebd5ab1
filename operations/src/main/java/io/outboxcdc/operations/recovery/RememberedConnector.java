package io.outboxcdc.operations.recovery;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;

/**
 * The settings of a slot's connector, kept in {@code outbox_slot} for the time when Kafka Connect cannot be asked. Only those that
 * decide what it captures and how it recovers are kept, so no secret is.
 */
record RememberedConnector(Connection connection, String slot) {
    private static final String NAME = "name";

    private static final Pattern KEPT = Pattern.compile("""
            connector\\.class | outbox\\.name | (slot|publication|plugin)\\.name | topic\\.prefix | database\\.(user|dbname)
            | snapshot\\.mode | .*clude\\.list | skipped\\.operations | signal\\.data\\.collection | recovery\\..*
            | heartbeat\\.(interval\\.ms|action\\.query) | lsn\\.flush\\.mode | offset\\.mismatch\\.strategy
            | transforms | transforms\\..*\\.(type|predicate|negate) | predicates | predicates\\..*\\.(type|pattern|name)""", Pattern.COMMENTS);

    private static final String STORE =
            "UPDATE %s SET connector_settings = ?::jsonb WHERE slot_name = ? AND connector_settings IS DISTINCT FROM ?::jsonb";

    private static final String READ =
            "SELECT key, value FROM %s, jsonb_each_text(connector_settings) WHERE slot_name = ?";

    private static final String IS_READER =
            "SELECT FROM %s WHERE slot_name = ? AND receipt ->> 'connector' = connector_settings ->> 'name'";

    static Map<String, String> settings(String name, Pipeline pipeline) {
        Map<String, String> kept = new TreeMap<>(pipeline.settings().raw());
        kept.keySet()
                .removeIf(key -> !KEPT.matcher(key).matches()
                        && pipeline.routers().stream()
                                .noneMatch(router -> key.startsWith("transforms." + router.alias() + ".")));
        kept.put(NAME, name);
        return kept;
    }

    void store(Map<String, String> settings) throws SQLException {
        String json = new ObjectMapper().valueToTree(settings).toString();
        for (String registry : registries()) {
            Sql.execute(connection, STORE.formatted(registry), json, slot, json);
        }
    }

    Optional<Pipeline> read() throws SQLException {
        for (String registry : registries()) {
            Map<String, String> settings = new TreeMap<>();
            Sql.forEach(
                    connection,
                    READ.formatted(registry),
                    row -> settings.put(row.getString(1), row.getString(2)),
                    slot);
            if (!settings.isEmpty()) {
                return Optional.of(Pipeline.of(settings));
            }
        }
        return Optional.empty();
    }

    /** Whether this connector's task has left its receipt here, and so reads this database and no copy of it. */
    boolean isReader() throws SQLException {
        for (String registry : registries()) {
            if (Sql.hasRows(connection, IS_READER.formatted(registry), slot)) {
                return true;
            }
        }
        return false;
    }

    /** The outbox's name is among the settings, so every registry is searched. Another owner's table could run that role's code. */
    private List<String> registries() throws SQLException {
        return OutboxStore.search(connection, SLOT).stream()
                .filter(registry ->
                        registry.ownedBySession() && registry.allows("USAGE") && registry.has("connector_settings"))
                .map(StoredTable::sql)
                .toList();
    }
}
