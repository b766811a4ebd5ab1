package io.outboxcdc.cli.arguments;

import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.health.internal.verdict.PipelineChoice;
import io.outboxcdc.health.internal.verdict.StatusObserver;
import io.outboxcdc.operations.slot.SlotConnector;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** A connector in its Connect cluster. */
public final class ConnectorArgument extends ConnectArgument {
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

    /** The named connector, or else the default. Fails if that could be one of several. */
    public String name() {
        return named().orElseGet(this::onlyConnector);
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
            CommandSpec running = Objects.requireNonNull(command).commandLine().getCommandSpec();
            // These options describe a pipeline that need not be any connector's.
            boolean described = Stream.of("--slot", "--table", "--connector-config")
                    .anyMatch(running.commandLine().getParseResult()::hasMatchedOption);
            List<String> names = described
                    ? List.of(PipelineChoice.DEFAULT)
                    : PipelineChoice.candidates(
                            isGiven() ? Optional.of(client(StatusObserver.OUTAGE)) : Optional.empty(),
                            DatabaseArgument.of(running));
            if (names.size() > 1) {
                throw new CommandFailure("There are several pipelines: " + String.join(", ", names)
                        + ". Choose one with --connector or OUTBOX_CONNECTOR.");
            }
            onlyConnector = names.get(0);
        }
        return onlyConnector;
    }
}
