package io.outboxcdc.cli.verify;

import io.outboxcdc.cli.arguments.JdbcUrlText;
import io.outboxcdc.cli.arguments.TimeText;
import io.outboxcdc.cli.console.Invocation;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.cli.topics.EventTopics;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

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

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--jdbc-url",
            converter = JdbcUrlText.class,
            required = true,
            paramLabel = "URL",
            description = {
                "The database: jdbc:postgresql://host:port/db?user=..., with any parameter of the driver. A standby will"
                        + " do; before it has a copy of the slot it cannot tell lost events from those on the way.",
                "The password may also come from the environment variable PGPASSWORD."
            })
    private String jdbcUrl = "";

    @Option(
            names = "--table",
            paramLabel = "TABLE",
            defaultValue = "public.outbox",
            description = "The outbox (default: ${DEFAULT-VALUE}).")
    private String table = "";

    @Option(
            names = "--slot",
            paramLabel = "SLOT",
            defaultValue = "outbox",
            description = "The slot that reads it (default: ${DEFAULT-VALUE}); once for each, if there are several.")
    private List<String> slots = new ArrayList<>();

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description =
                    "Only rows from then on: 2026-11-30T12:00:00Z, or 24h for a day ago. By created_at, and where the server"
                            + " keeps commit times by these too.")
    private @Nullable String since;

    @Option(names = "--until", paramLabel = "TIME", description = "Only rows with created_at before then.")
    private @Nullable String until;

    @Option(
            names = "--look-back",
            paramLabel = "DURATION",
            description = "Read no records older than this before --since (default: all). Quicker, and blind"
                    + " to a repeat or a wrong order that takes an older one to see.")
    private @Nullable String lookBack;

    @Option(
            names = "--aggregate-type",
            paramLabel = "TYPE",
            description = "Only rows of this type; may be given more than once.")
    private List<String> aggregateTypes = new ArrayList<>();

    @Option(
            names = "--order-by",
            paramLabel = "SOURCE",
            description = {
                "What says in which order the events of an aggregate were committed: a column with a counter, a counter"
                        + " inside a JSON column such as payload:/version, commit-time, or none.",
                "Default: commit-time if the server has track_commit_timestamp=on, else none."
            })
    private @Nullable String orderBy;

    @Option(
            names = "--read-uncommitted",
            description = "See what a read_uncommitted consumer sees (default: read_committed).")
    private boolean readUncommitted;

    @Option(
            names = "--grace",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "How long to wait for the slot to confirm the rows that were read (default:"
                    + " ${DEFAULT-VALUE}, a day at most). Rows that are not in Kafka count as lost only when it has.")
    private String grace = "";

    @Option(
            names = "--temp-folder",
            paramLabel = "DIR",
            description = "Where rows and records are sorted, up to 200 bytes for each event (default: the system's).")
    private @Nullable Path tempFolder;

    /**
     * What these options ask for.
     *
     * @param client properties of Kafka clients
     * @throws ParameterException when one cannot be used
     */
    VerifyOptions options(Properties client, EventTopics topics) {
        Instant now = Instant.now();
        Optional<Instant> from = Optional.ofNullable(since).map(text -> time("--since", text, now));
        Optional<Instant> to = Optional.ofNullable(until).map(text -> time("--until", text, now));
        if (from.filter(now::isBefore).isPresent()) {
            throw usage("--since is " + from.get() + ", which is still to come.");
        }
        if (from.isPresent() && to.isPresent() && !from.get().isBefore(to.get())) {
            throw usage("--since is " + from.get() + " and --until is " + to.get() + "; give a span of time.");
        }
        return new VerifyOptions(
                jdbcUrl,
                Optional.ofNullable(Invocation.environment(command).get("PGPASSWORD")),
                table,
                slots,
                from,
                to,
                readSince(from),
                aggregateTypes,
                Optional.ofNullable(orderBy).map(text -> value("--order-by", text, OrderSource::parse)),
                client,
                topics,
                readUncommitted,
                grace(),
                folder());
    }

    private Optional<Instant> readSince(Optional<Instant> from) {
        if (lookBack == null) {
            return Optional.empty();
        }
        Duration span = value("--look-back", lookBack, TimeText::duration);
        Instant begin = from.orElseThrow(() -> usage("--look-back counts from --since, which is not given."));
        // So far back is everything, and may be beyond what the server takes for a time.
        return Optional.of(begin.minus(span)).filter(Instant.EPOCH::isBefore);
    }

    private Duration grace() {
        Duration span = value("--grace", grace, TimeText::duration);
        if (span.compareTo(LONGEST_GRACE) > 0) {
            throw usage("--grace is " + grace + "; give a day at most.");
        }
        return span;
    }

    private Path folder() {
        Path folder = tempFolder == null ? Path.of(System.getProperty("java.io.tmpdir")) : tempFolder;
        if (!Files.isDirectory(folder)) {
            throw usage("--temp-folder is " + folder + ", which is no folder.");
        }
        return folder;
    }

    private Instant time(String option, String text, Instant now) {
        return value(option, text, value -> TimeText.instant(value, now));
    }

    private <T> T value(String option, String text, Function<String, T> reading) {
        try {
            return reading.apply(text);
        } catch (IllegalArgumentException e) {
            throw usage(option + ": " + e.getMessage());
        }
    }

    private ParameterException usage(String message) {
        return UsageError.of(command, message);
    }
}
