package io.outboxcdc.cli.arguments;

import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.delivery.verify.AddressCheck;
import io.outboxcdc.health.verdict.StatusObserver;
import io.outboxcdc.operations.recovery.SlotConnector;
import io.outboxcdc.operations.recovery.SlotConnector.ChangeGuard;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.binding.PipelineChoice;
import io.outboxcdc.pipeline.binding.PipelineFinder;
import io.outboxcdc.pipeline.binding.Standing;
import io.outboxcdc.pipeline.connect.WorkerAnswer.Demand;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A connector in its Connect cluster. {@link Standing} decides whether the command may use it. */
public final class ConnectorArgument extends ConnectArgument {
    /** A slow source must not be taken for an unavailable one. */
    public static final Duration EVIDENCE_TIMEOUT = Duration.ofSeconds(15);

    @Option(
            names = "--connector",
            paramLabel = "NAME",
            description =
                    "The connector, or a sharded pipeline (default: OUTBOX_CONNECTOR, else outbox or the only one).")
    private @Nullable String flag;

    private final Access access;
    private @Nullable PipelineChoice permitted;

    public ConnectorArgument(Access access) {
        this.access = access;
    }

    /** The connector that the flag, the environment or the configuration file names. */
    public Optional<String> named() {
        return Optional.ofNullable(flag).or(this::configuredConnector);
    }

    /** The named connector, or else the one of the database. Fails unless the command may use it. */
    public String name() {
        return choice().name();
    }

    /** Like {@link #name}, for a command that must report an outage quickly. A slow source may leave the choice unchecked. */
    public String likelyName() {
        return require(finder(StatusObserver.OUTAGE).get()).name();
    }

    /** Fails if the worker says that a connector with these settings reads another database than the command's. */
    public void requireOwn(String name, Map<String, String> settings) {
        AddressCheck.refuse(DatabaseArgument.of(running().getCommandSpec())
                .flatMap(database ->
                        new AddressCheck(database).ofConnector(target(Set.of(), Map.of()), name, settings)));
    }

    /** What the worker must say before the connector's offset is changed. */
    public Demand demand() {
        return choice().demand();
    }

    public SlotConnector slotReader() {
        return slotReader(name(), demand(), ChangeGuard.NONE);
    }

    public SlotConnector slotReader(String name, Demand demand, ChangeGuard guard) {
        return SlotConnector.of(target(Set.of(), Map.of()), name, demand, guard);
    }

    /** Chooses again at each call, and refuses nothing. */
    public Supplier<PipelineChoice> finder(Duration timeout) {
        Optional<PipelineChoice> named = named().map(PipelineChoice::named);
        if (named.isPresent()) {
            return named::get;
        }
        return new PipelineFinder(
                isGiven() ? Optional.of(target(Set.of(), Map.of())) : Optional.empty(),
                DatabaseArgument.of(running().getCommandSpec()),
                timeout,
                Stream.of("--slot", "--table").anyMatch(running().getParseResult()::hasMatchedOption))::find;
    }

    private PipelineChoice choice() {
        if (permitted == null) {
            Supplier<PipelineChoice> finder = finder(EVIDENCE_TIMEOUT);
            PipelineChoice found = finder.get();
            if (found.standing() == Standing.GUESSED && access != Access.READ) {
                // A change waits out a rebalance, so its choice does too.
                client().connectors();
                found = finder.get();
            }
            permitted = require(found);
        }
        return permitted;
    }

    private PipelineChoice require(PipelineChoice choice) {
        if (!choice.standing().permits(access)) {
            throw new CommandFailure(choice.doubt());
        }
        if (choice.standing() == Standing.DOUBTFUL) {
            running().getErr().println("warning: assuming connector " + choice.name() + ". " + choice.doubt());
        }
        return choice;
    }

    private CommandLine running() {
        return Objects.requireNonNull(command).commandLine();
    }
}
