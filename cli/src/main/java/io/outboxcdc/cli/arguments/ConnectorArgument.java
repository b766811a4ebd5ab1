package io.outboxcdc.cli.arguments;

import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.health.internal.binding.ConnectorSearch;
import io.outboxcdc.health.internal.binding.PipelineChoice;
import io.outboxcdc.health.internal.binding.Standing;
import io.outboxcdc.health.internal.verdict.StatusObserver;
import io.outboxcdc.operations.slot.SlotConnector;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A connector in its Connect cluster. */
public final class ConnectorArgument extends ConnectArgument {
    /** Without an answer only the names decide, so a slow source must not be taken for an unavailable one. */
    private static final Duration EVIDENCE_TIMEOUT = Duration.ofSeconds(15);

    /** Caches the connectors, because each has an HTTP client with its own threads. */
    private final Map<String, SlotConnector> connectors = new HashMap<>();

    @Option(
            names = "--connector",
            paramLabel = "NAME",
            description =
                    "The connector, or a sharded pipeline (default: OUTBOX_CONNECTOR, else outbox or the only one).")
    private @Nullable String flag;

    private @Nullable String onlyConnector;

    /** The connector that the flag, the environment or the configuration file names. */
    public Optional<String> named() {
        return Optional.ofNullable(flag).or(this::configuredConnector);
    }

    /** The named connector, or else the default. Fails if that could be one of several, or reads another database. */
    public String name() {
        return named().orElseGet(this::onlyConnector);
    }

    /** Like {@link #name}, for a command that must report an outage quickly. A slow source may leave the choice unchecked. */
    public String likelyName() {
        return named().orElseGet(() -> find(StatusObserver.OUTAGE));
    }

    public SlotConnector slotReader() {
        return slotReader(name());
    }

    /** Another connector of the same cluster. */
    public SlotConnector slotReader(String name) {
        return connectors.computeIfAbsent(name, key -> new SlotConnector(name, url(), client(), () -> reader(name)));
    }

    private String onlyConnector() {
        if (onlyConnector == null) {
            onlyConnector = find(EVIDENCE_TIMEOUT);
        }
        return onlyConnector;
    }

    private String find(Duration timeout) {
        CommandSpec running = Objects.requireNonNull(command).commandLine().getCommandSpec();
        // These options describe a pipeline that need not be any connector's.
        boolean described = Stream.of("--slot", "--table", "--connector-config")
                .anyMatch(running.commandLine().getParseResult()::hasMatchedOption);
        return described ? ConnectorSearch.DEFAULT : choose(running, timeout);
    }

    private String choose(CommandSpec running, Duration timeout) {
        PipelineChoice choice = PipelineChoice.find(
                isGiven() ? Optional.of(target(Set.of(), Map.of())) : Optional.empty(),
                DatabaseArgument.of(running),
                timeout);
        if (choice.names().size() > 1) {
            throw new CommandFailure("There are several pipelines: " + String.join(", ", choice.names())
                    + ". Choose one with --connector or OUTBOX_CONNECTOR.");
        }
        choice.claim().filter(claim -> !claim.standing().isWatched()).ifPresent(claim -> {
            String doubt =
                    claim.describe() + " Check --jdbc-url, or name the connector with --connector or OUTBOX_CONNECTOR.";
            // A command that asks for confirmation changes something too.
            boolean changes = running.userObject() instanceof ChangesConnector || running.findOption("--yes") != null;
            // No operator is there to notice that the server is a copy.
            boolean unattended =
                    changes && running.commandLine().getParseResult().hasMatchedOption("--watch");
            // A running task may be delivering the original's events, which a new offset could skip.
            boolean mayChange = claim.standing().allowsCommands()
                    && !claim.connector().reported().taskRuns();
            if (claim.standing() == Standing.FOREIGN || unattended || (changes && !mayChange)) {
                throw new CommandFailure(doubt);
            }
            running.commandLine().getErr().println("warning: " + doubt);
        });
        return choice.names().get(0);
    }

    /** Marks a command that must not act on a connector which may be another team's. */
    public interface ChangesConnector {}
}
