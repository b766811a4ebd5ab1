package io.outboxcdc.pipeline.connect.reader;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.sql.internal.task.AcksEntry;

import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The array {@code offsets} that Connect returns for a connector. It also has the entries of a former {@code topic.prefix}. */
public record ConnectorOffsets(JsonNode entries) {

    private static final ObjectMapper JSON = new ObjectMapper();

    /** The offset under a {@code topic.prefix}, with all its keys and what its {@link AcksEntry} adds. */
    public Optional<Map<String, Object>> of(String prefix) {
        return first(partition -> prefix.equals(partition.path("server").textValue()))
                .map(offset -> AcksEntry.resolve(offset, () -> acksOf(prefix)));
    }

    /** Like {@link #of}, but falls back on any other offset, since the prefix can be a config provider's reference. */
    public Optional<Map<String, Object>> current(String prefix) {
        return of(prefix).or(() -> first(partition -> !partition.has(AcksEntry.PARTITION_KEY)));
    }

    private Map<String, Object> acksOf(String prefix) {
        return first(partition ->
                        prefix.equals(partition.path(AcksEntry.PARTITION_KEY).textValue()))
                .orElse(Map.of());
    }

    private Optional<Map<String, Object>> first(Predicate<JsonNode> partition) {
        return entries.valueStream()
                .filter(entry -> partition.test(entry.path("partition")))
                .findFirst()
                .map(entry -> values(entry.path("offset")));
    }

    static Map<String, Object> values(JsonNode offset) {
        return offset.isObject() ? JSON.convertValue(offset, new TypeReference<Map<String, Object>>() {}) : Map.of();
    }
}
