package io.outboxcdc.relay.config;

import io.outboxcdc.relay.database.Database;
import io.outboxcdc.relay.publish.ClientSettings;
import io.outboxcdc.relay.publish.Topics;
import io.outboxcdc.relay.publish.TransactionCheck;
import io.outboxcdc.router.internal.smt.config.Choice;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.validate.SettingsReader;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * The relay's validated configuration.
 *
 * @param columns the columns passed to the router
 * @param router the router's options
 */
public record Configuration(
        Database database,
        List<String> columns,
        String name,
        String sourceName,
        ClientSettings kafka,
        Map<String, String> router,
        TransactionCheck.Choice delivery,
        Topics.Options topics,
        Batches batches,
        Pauses pauses,
        Duration lease,
        Retention retention,
        String httpAddress,
        int httpPort) {

    public Configuration {
        columns = List.copyOf(columns);
        router = Map.copyOf(router);
    }

    /** The parsed form of {@link #router}. */
    public Settings routerSettings() {
        return SettingsReader.read(router);
    }

    /** How many aggregates may be held; empty unless {@code on.invalid.event} is {@code hold}. */
    public OptionalInt holdLimit() {
        Settings settings = routerSettings();
        return settings.onInvalidEvent() == Choice.OnInvalidEvent.HOLD
                ? OptionalInt.of(settings.maxHeldAggregates())
                : OptionalInt.empty();
    }

    /** Describes the settings that are rarely intended, but are not refused because some pipelines work with them. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (retention.keep().compareTo(Duration.ofHours(1)) < 0) {
            warnings.add(
                    "retention.ms is only " + retention.keep().toMillis()
                            + " ms, so events that Kafka loses cannot be replayed. Set at least 1h; a value such as 7d is accepted.");
        }
        if (routerSettings().messagePrefix().isPresent()) {
            warnings.add(
                    "router.message.prefix has no effect. The relay publishes only rows, and no event of outbox_emit.");
        }
        if (kafka.ignoresKeys()) {
            warnings.add("kafka.partitioner.ignore.keys or kafka.partitioner.class spreads an aggregate's events over"
                    + " partitions, so consumers can read them out of order. Remove the setting.");
        }
        return warnings;
    }

    /** The size limits of a batch. */
    public record Batches(int mostRows, long mostBytes) {}

    /** The backoff ranges for polling and for retrying a failed event. */
    public record Pauses(Duration shortestPoll, Duration longestPoll, Duration firstRetry, Duration longestRetry) {}

    /** How long published rows are kept, and how they are deleted. */
    public record Retention(Duration keep, Duration interval, int batchRows) {}

    @Override
    public String toString() {
        return name + " " + database;
    }
}
