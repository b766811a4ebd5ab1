package io.outboxcdc.cli.status;

import io.outboxcdc.admin.catalog.ShardReader;
import io.outboxcdc.admin.connect.ConnectClient;
import io.outboxcdc.admin.connect.ConnectRestException;
import io.outboxcdc.admin.internal.health.Health;
import io.outboxcdc.admin.internal.health.Stage;
import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.internal.read.ConnectTarget;
import io.outboxcdc.admin.internal.read.DatabaseTarget;
import io.outboxcdc.admin.internal.sample.Sampler;
import io.outboxcdc.admin.internal.sample.SlotStatus;
import io.outboxcdc.admin.internal.sample.Sources;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.admin.internal.state.Thresholds;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.cli.arguments.ConnectArgument;
import io.outboxcdc.cli.arguments.DatabaseArgument;
import io.outboxcdc.cli.arguments.KafkaArguments;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.CommandOutput;
import io.outboxcdc.cli.console.Interruption;
import io.outboxcdc.operations.table.OutboxTables;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Samples a pipeline as the monitor does, and prints a verdict. */
@Command(
        name = "status",
        description = {
            "Shows whether the pipeline is healthy: connector, slot, lag, rate, dead letters and parked messages.",
            "Read-only. Needs the monitor's privileges, but no running monitor."
        },
        footer = {"Example:", "  outboxctl status --watch"},
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:healthy", "1:could not check", "2:invalid arguments", "3:degraded or failing", "4:unknown"})
public final class StatusCommand implements Callable<Integer> {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int SAMPLES_PER_SCREEN = 4;

    private final Interruption interruption;

    @Mixin
    private DatabaseArgument database = new DatabaseArgument();

    @Mixin
    private ConnectArgument connect = new ConnectArgument();

    @Mixin
    private KafkaArguments kafka = new KafkaArguments();

    @Mixin
    private CommandOutput output = new CommandOutput();

    @Option(names = "--connector", paramLabel = "NAME", description = "Connector name (default: ${DEFAULT-VALUE}).")
    private String connector = "outbox";

    @Option(
            names = "--slot",
            paramLabel = "SLOT",
            description =
                    "Replication slot (default: the connector's). Without Kafka Connect, also the publication name.")
    private @Nullable String slot;

    @Option(
            names = "--table",
            paramLabel = "TABLE",
            description = "Outbox table, without Kafka Connect (default: public.outbox).")
    private @Nullable String table;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "35s",
            description = "How long to wait for the slot to catch up (default: ${DEFAULT-VALUE}).")
    private Duration wait = Duration.ZERO;

    @Option(names = "--watch", description = "Print the status every few seconds until Ctrl-C.")
    private boolean watch;

    @Spec
    private CommandSpec command = CommandSpec.create();

    StatusCommand(Interruption interruption) {
        this.interruption = interruption;
    }

    @Override
    public Integer call() throws InterruptedException {
        DatabaseAddress address = database.address();
        Map<String, String> client = new HashMap<>();
        if (kafka.areGiven()) {
            kafka.client().forEach((key, value) -> client.put(key.toString(), value.toString()));
        }
        Optional<ConnectTarget> cluster =
                connect.isGiven() ? Optional.of(connect.target(Set.of(), client)) : Optional.empty();
        Optional<Pipeline> pipeline = cluster.flatMap(this::pipeline);
        if (pipeline.isEmpty() && slot == null && !connector.equals("outbox")) {
            throw new CommandFailure("Cannot read connector " + connector
                    + " from Kafka Connect. Check --connect-url and --connector, or pass --slot and --table.");
        }
        OutboxTables tables =
                new OutboxTables(pipeline, Stream.ofNullable(table).toList());
        Map<String, String> connectors = connectorsBySlot(address, tables);
        List<ConnectTarget> clusters =
                cluster.isPresent() ? List.of(connect.target(Set.copyOf(connectors.values()), client)) : List.of();
        List<ExpectedSlot> expected = new ArrayList<>();
        connectors.forEach((name, reader) -> expected.add(new ExpectedSlot(
                "main",
                name,
                name,
                table == null ? "public.outbox" : table,
                cluster.map(found -> new ExpectedSlot.ConnectorRef(found.name(), reader)),
                false,
                reader.equals(connector) ? pipeline : pipeline.map(found -> found.ofShard(Shard.of(name))),
                Set.of())));
        List<DatabaseTarget> databases = List.of(new DatabaseTarget(
                "main",
                address.jdbcUrlWithoutPassword(),
                address.user(),
                address.password(),
                expected,
                Optional.empty(),
                OptionalLong.empty(),
                Optional.empty(),
                List.of()));
        command.commandLine().getErr().println("Observing " + address + " ...");
        command.commandLine().getErr().flush();
        try (Sources sources = new Sources(databases, clusters);
                Backlogs backlogs = new Backlogs(address, tables, client)) {
            return observe(new Sampler(Clock.systemUTC(), sources, databases, Thresholds.USUAL, INTERVAL), backlogs);
        }
    }

    /** All shards, unless --connector or --slot names one. */
    private Map<String, String> connectorsBySlot(DatabaseAddress address, OutboxTables tables) {
        String name = slot == null ? tables.slot() : slot;
        if (Shard.of(connector).isPartial()) {
            return Map.of(name, connector);
        }
        List<String> slots;
        try (Connection connection = address.connect()) {
            slots = new ShardReader(connection)
                    .slots(List.of(slot == null ? Shard.of(name).base() : name));
        } catch (SQLException e) {
            // The database stage reports it.
            slots = Shard.of(name).all().stream().map(Shard::slot).toList();
        }
        Map<String, String> connectors = new LinkedHashMap<>();
        slots.forEach(each -> connectors.put(each, Shard.of(each).connector(connector)));
        return connectors;
    }

    private int observe(Sampler sampler, Backlogs backlogs) throws InterruptedException {
        interruption.endsInOrder();
        Instant deadline = Instant.now().plus(wait);
        int exitCode = Interruption.EXIT_CODE;
        int samples = 0;
        do {
            List<SlotStatus> slots = sampler.sample().slots();
            if (++samples >= SAMPLES_PER_SCREEN
                    && (watch
                            || slots.stream().allMatch(StatusCommand::isDecided)
                            || Instant.now().isAfter(deadline))) {
                exitCode = StatusReport.print(output, slots, backlogs);
                samples = 0;
                if (!watch || command.commandLine().getOut().checkError()) {
                    break;
                }
            }
        } while (!interruption.await(INTERVAL));
        return exitCode;
    }

    private static boolean isDecided(SlotStatus status) {
        return !status.measures().lag().atLeast()
                || Stage.slot(status.finding()).health() == Health.FAILING
                || Stage.connector(status.observation(), status.finding().state())
                                .health()
                        == Health.FAILING;
    }

    private Optional<Pipeline> pipeline(ConnectTarget cluster) {
        try {
            return new ConnectClient(cluster.url(), cluster.user(), cluster.password(), Duration.ofSeconds(10))
                    .pipelineConfig(connector)
                    .map(Pipeline::of);
        } catch (ConnectRestException e) {
            // The connector stage reports it.
            return Optional.empty();
        }
    }
}
