package io.outboxcdc.cli.verify;

import io.outboxcdc.cli.arguments.DatabaseArgument;
import io.outboxcdc.cli.arguments.OutboxArguments;
import io.outboxcdc.cli.arguments.TopicArguments;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.verify.OrderSource;
import io.outboxcdc.delivery.verify.VerifyOptions;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.connect.offset.Divergence;
import io.outboxcdc.service.Values;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Function;

/** What {@code verify} is to compare. */
final class VerifyArguments {

    private static final Duration LONGEST_GRACE = Duration.ofDays(1);

    @Mixin
    private OutboxArguments pipeline = new OutboxArguments(Access.READ);

    @Mixin
    private TopicArguments topics = new TopicArguments();

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Only rows created or committed since this time: 2026-11-30T12:00:00Z, or 24h for a day ago."
                    + " Omits rows whose creation time is over a day earlier.")
    private @Nullable String since;

    @Option(names = "--until", paramLabel = "TIME", description = "Only rows created before this time.")
    private @Nullable String until;

    @Option(
            names = "--look-back",
            paramLabel = "DURATION",
            description =
                    "Start reading the topics this long before --since (default: from the beginning). Faster, but misses duplicates"
                            + " and order errors that involve older records.")
    private @Nullable String lookBack;

    @Option(
            names = "--aggregate-type",
            paramLabel = "TYPE",
            description = "Only rows of this aggregate type; repeatable.")
    private List<String> aggregateTypes = new ArrayList<>();

    @Option(
            names = "--order-by",
            paramLabel = "SOURCE",
            description = {
                "Expected order within an aggregate: a counter column, a counter in a JSON column such as payload:/version, commit-time, or none.",
                "Default: seq with the polling relay, commit-time if the server has track_commit_timestamp=on, otherwise none."
            })
    private @Nullable String orderBy;

    @Option(
            names = "--read-uncommitted",
            description = "Read with isolation.level=read_uncommitted (default: read_committed).")
    private boolean readUncommitted;

    @Option(
            names = "--grace",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "How long to wait for the slot to confirm the rows (default: ${DEFAULT-VALUE}, at most 1d)."
                    + " A missing row counts as lost only after that confirmation.")
    private String grace = "";

    @Option(
            names = "--temp-folder",
            paramLabel = "DIR",
            description =
                    "Directory for sort files, about 200 bytes per event (default: the system's temporary directory).")
    private @Nullable Path tempFolder;

    /**
     * Converts the arguments to options.
     *
     * @param client properties of Kafka clients
     * @throws UsageError if an argument is invalid
     */
    VerifyOptions options(DatabaseArgument database, Properties client) {
        Instant now = Instant.now();
        Optional<Instant> from = Optional.ofNullable(since).map(text -> time("--since", text, now));
        Optional<Instant> to = Optional.ofNullable(until).map(text -> time("--until", text, now));
        if (from.filter(now::isBefore).isPresent()) {
            throw new UsageError("--since is " + from.get() + ", which is in the future.");
        }
        if (from.isPresent() && to.isPresent() && !from.get().isBefore(to.get())) {
            throw new UsageError(
                    "--since is " + from.get() + " and --until is " + to.get() + "; --since must be earlier.");
        }
        Optional<Instant> readSince = readSince(from);
        Optional<OrderSource> order =
                Optional.ofNullable(orderBy).map(text -> value("--order-by", text, OrderSource::parse));
        Duration wait = grace();
        Path folder = folder();
        // Connect is contacted only after the arguments above are known to be valid.
        OutboxTables outbox = pipeline.read();
        EventTopics eventTopics = topics.topics(outbox.connector());
        return new VerifyOptions(
                database.address(),
                outbox,
                Optional.empty(),
                pipeline.slots(outbox),
                from,
                to,
                readSince,
                aggregateTypes,
                order,
                client,
                eventTopics,
                readUncommitted,
                wait,
                folder);
    }

    List<Divergence> divergences() {
        return pipeline.divergences();
    }

    boolean isAtLeastOnce() {
        return pipeline.isAtLeastOnce();
    }

    private Optional<Instant> readSince(Optional<Instant> from) {
        if (lookBack == null) {
            return Optional.empty();
        }
        Duration span = value("--look-back", lookBack, Values::duration);
        Instant begin = from.orElseThrow(() -> new UsageError("--look-back requires --since."));
        // A time before 1970 excludes nothing, and can be out of the server's range.
        return Optional.of(begin.minus(span)).filter(Instant.EPOCH::isBefore);
    }

    private Duration grace() {
        Duration span = value("--grace", grace, Values::duration);
        if (span.compareTo(LONGEST_GRACE) > 0) {
            throw new UsageError("--grace is " + grace + "; the maximum is 1d.");
        }
        return span;
    }

    private Path folder() {
        Path folder = tempFolder == null ? Path.of(System.getProperty("java.io.tmpdir")) : tempFolder;
        if (!Files.isDirectory(folder)) {
            throw new UsageError("--temp-folder is " + folder + ", which is not a directory.");
        }
        return folder;
    }

    private Instant time(String option, String text, Instant now) {
        return value(option, text, value -> Values.instant(value, now));
    }

    private <T> T value(String option, String text, Function<String, T> reading) {
        try {
            return reading.apply(text);
        } catch (IllegalArgumentException e) {
            throw new UsageError(option + ": " + e.getMessage());
        }
    }
}
