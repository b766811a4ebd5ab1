package io.outboxcdc.cli.arguments;

import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.schema.RepairVersions;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.binding.ConnectorSearch;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import io.outboxcdc.pipeline.connect.file.ConnectorFile;
import io.outboxcdc.pipeline.connect.offset.Divergence;
import io.outboxcdc.pipeline.connect.offset.WorkerSettings;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.operation.PostgresOnly;
import io.outboxcdc.service.TextFile;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The connector configuration from which a command takes tables, columns, slot and topics. */
public final class PipelineArguments {
    private static final String WITHOUT_CONNECT = " To continue without Connect, pass --connector-config FILE.";

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Mixin
    private ConnectorArgument connect;

    @Option(
            names = "--connector-config",
            paramLabel = "FILE",
            description =
                    "Take the tables, columns, slot and topics from this JSON, Strimzi YAML or properties file instead of the connector. Without either, the shipped configuration applies.")
    private @Nullable Path file;

    private final Access access;

    public PipelineArguments(Access access) {
        this.access = access;
        this.connect = new ConnectorArgument(access);
    }

    public Access access() {
        return access;
    }

    /** Whether a file, a connector or Kafka Connect is named. */
    public boolean isGiven() {
        return file != null || connect.named().isPresent() || connect.isGiven();
    }

    /** Reads the pipeline; empty if no configuration was given. */
    public Optional<Pipeline> read() {
        return readForAnyDatabase().map(PostgresOnly::require);
    }

    /** Reads the pipeline, and also accepts a MySQL or MariaDB connector. */
    public Optional<Pipeline> readForAnyDatabase() {
        if (file != null) {
            return Optional.of(routing(settings(file), file.toString()));
        }
        if (!isGiven()) {
            return Optional.empty();
        }
        boolean named = connect.named().isPresent();
        String name = chosenName();
        try {
            Map<String, String> settings = connect.client()
                    .pipelineConfig(name)
                    .orElseThrow(() -> new CommandFailure(
                            "There is no connector " + name + " at " + connect.url() + ". Check --connector."));
            connect.requireOwn(name, settings);
            return Optional.of(routing(settings, "Connector " + name));
        } catch (ConnectRestException | CommandFailure e) {
            CommandLine line = Objects.requireNonNull(command).commandLine();
            String failure = e.getMessage() + WITHOUT_CONNECT;
            // The shipped configuration has the wrong topics for another pipeline, unless the command names them.
            boolean other = !name.equals(ConnectorSearch.DEFAULT)
                    && Stream.of("--topics", "--dead-letter-topic").noneMatch(line.getParseResult()::hasMatchedOption);
            // A command that changes data must not guess its table.
            if (named || other || connect.isGivenByFlag() || access != Access.READ) {
                throw new CommandFailure(failure, e);
            }
            // An exported CONNECT_URL must not break a command that is needed most while Connect is down.
            line.getErr().println("warning: assuming the shipped connector configuration. " + failure);
            return Optional.empty();
        }
    }

    /** Refuses an outdated schema, and an outdated plugin if the pipeline was read from Connect. */
    public void requireUpgraded(Connection connection, OutboxTables outbox) throws SQLException {
        new RepairVersions(
                        connection,
                        outbox,
                        outbox.connector().filter(read -> file == null).map(read -> connect.client()))
                .require();
    }

    /** The name of the connector in Connect; empty if the configuration is read from a file instead. */
    public Optional<String> connectorName() {
        try {
            return file == null ? Optional.of(connect.name()) : Optional.empty();
        } catch (CommandFailure undecided) {
            // Maintenance must still reach the default outbox, whose writers need partitions.
            return Optional.of(ConnectorSearch.DEFAULT);
        }
    }

    /** Restarts the connector and its shards, and returns their names; none if the configuration is read from a file. */
    public List<String> restart() {
        List<String> names = file == null ? connect.client().withShards(connect.name()) : List.of();
        names.forEach(name -> connect.client().restart(name, false));
        return names;
    }

    /** Whether the arguments name no other pipeline than the shipped one. */
    public boolean isDefault() {
        return connectorName().equals(Optional.of(ConnectorSearch.DEFAULT));
    }

    /**
     * The failovers and restores that the offsets of the connector and its shards record; empty if Connect is not given or does
     * not answer.
     */
    public List<Divergence> divergences() {
        return deployed().flatMap(found -> found.divergence().stream()).toList();
    }

    /** Whether a task has recorded that it runs without Kafka transactions, so that a restart can cause duplicates. */
    public boolean isAtLeastOnce() {
        return deployed()
                .flatMap(found -> found.offset().value().flatMap(stored -> stored).stream())
                .anyMatch(offset -> !WorkerSettings.of(offset).exactlyOnce().orElse(true));
    }

    /** The connector and its shards. */
    private Stream<ConnectorFacts> deployed() {
        if (file != null || !connect.isGiven()) {
            return Stream.empty();
        }
        String base = connect.name();
        Map<String, ConnectorFacts> all = connectors(base);
        return all.keySet().stream()
                .filter(name -> name.equals(base) || Shard.of(name).base().equals(base))
                .flatMap(name -> Stream.ofNullable((name.equals(base) ? all : connectors(name)).get(name)));
    }

    private String chosenName() {
        try {
            return connect.name();
        } catch (ConnectRestException e) {
            throw new CommandFailure(e.getMessage() + WITHOUT_CONNECT, e);
        }
    }

    private Map<String, ConnectorFacts> connectors(String withOffset) {
        return connect.reader(withOffset).read().value().orElse(Map.of());
    }

    /** Reads the file of {@code --connector-config}. */
    public static Map<String, String> settings(Path path) {
        try {
            return ConnectorFile.parse(TextFile.read(path)).settings();
        } catch (IOException | IllegalArgumentException e) {
            throw new UsageError("--connector-config: cannot read " + path + ": " + e.getMessage());
        }
    }

    private static Pipeline routing(Map<String, String> settings, String source) {
        Pipeline pipeline = Pipeline.of(settings);
        if (pipeline.routers().isEmpty()) {
            throw new CommandFailure(
                    source + " has no OutboxRouter or EventRouter in its transforms. Name an outbox connector.");
        }
        return pipeline;
    }
}
