package io.outboxcdc.relay.config;

import io.outboxcdc.relay.database.Database;
import io.outboxcdc.relay.publish.ClientSettings;
import io.outboxcdc.router.internal.smt.config.Choice;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.validate.SettingsReader;

import java.time.Duration;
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
        Topics topics,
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

    /** Whether missing topics are created, and the names of the relay's own topics. */
    public record Topics(boolean create, String deadLetter, String position) {}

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
