package io.outboxcdc.pipeline.connect.reader;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.pipeline.connect.offset.Divergence;
import io.outboxcdc.pipeline.connect.offset.RecoveryProgress;
import io.outboxcdc.pipeline.connect.offset.StoredOffset;
import io.outboxcdc.pipeline.connect.offset.WorkerSettings;
import io.outboxcdc.sql.internal.task.AcksEntry;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.OffsetFacts;
import io.outboxcdc.sql.internal.task.OffsetKey;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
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

    static StoredOffset parse(Map<String, ?> offset) {
        OffsetFacts facts = new OffsetFacts(offset);
        return new StoredOffset(
                lsn(offset, OffsetKey.COMMIT),
                facts.lastMessage().map(Lsn::new),
                lsn(offset, OffsetKey.LSN),
                OffsetKey.COMMIT_TIME.findNumber(offset).map(micros -> Instant.EPOCH.plus(micros, ChronoUnit.MICROS)),
                OffsetKey.TIMELINE.findNumber(offset).map(Long::intValue).filter(timeline -> timeline > 0),
                divergence(offset),
                OffsetKey.DELIVERY_GUARD.findBoolean(offset),
                facts.systemId(),
                new WorkerSettings(
                        OffsetKey.EXACTLY_ONCE.findBoolean(offset),
                        OffsetKey.FLUSH_INTERVAL
                                .findNumber(offset)
                                .filter(millis -> millis > 0)
                                .map(Duration::ofMillis)),
                facts.safeguardsOff(),
                Optional.of(new RecoveryProgress(
                                OffsetKey.LIST_PUBLISHED.number(offset), OffsetKey.LIST_EVENTS.number(offset)))
                        .filter(progress -> progress.published() < progress.events()),
                OffsetKey.PUBLISHED_SINCE.findNumber(offset));
    }

    private static Optional<Divergence> divergence(Map<String, ?> offset) {
        Instant at = Instant.ofEpochMilli(OffsetKey.ABANDONED_AT.number(offset));
        return lsn(offset, OffsetKey.ABANDONED_FROM)
                .flatMap(from -> lsn(offset, OffsetKey.ABANDONED_TO).map(to -> new Divergence(from, to, at)));
    }

    private static Optional<Lsn> lsn(Map<String, ?> offset, OffsetKey key) {
        return key.findNumber(offset).map(Lsn::new);
    }
}
