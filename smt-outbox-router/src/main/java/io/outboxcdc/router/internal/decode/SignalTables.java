package io.outboxcdc.router.internal.decode;

import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The tables in {@code signal.data.collection}. Debezium captures them even if they are not included, and Connect shows a transform only its own options. */
public final class SignalTables {
    private static final List<String> USUAL_COLUMNS = List.of("id", "type", "data");
    private static final Map<String, List<String>> BY_TOPIC_PREFIX = new ConcurrentHashMap<>();

    private SignalTables() {}

    /** Records the signal tables in a starting task's configuration. */
    public static void register(Map<String, String> connector) {
        String tables = connector.getOrDefault("signal.data.collection", "").replace("\"", "");
        BY_TOPIC_PREFIX.put(
                connector.getOrDefault("topic.prefix", ""),
                List.of(tables.strip().split("\\s*,\\s*", -1)));
    }

    static boolean includes(String topicPrefix, TableName table, Schema rows) {
        List<String> configured = BY_TOPIC_PREFIX.get(topicPrefix);
        if (configured != null) {
            return configured.stream().anyMatch(table.toString()::equalsIgnoreCase);
        }
        // Guess by name and columns, because Debezium's own task reveals its configuration only after its snapshot.
        return table.table().toLowerCase(Locale.ROOT).contains("signal")
                && rows.fields().stream().map(Field::name).toList().equals(USUAL_COLUMNS);
    }
}
