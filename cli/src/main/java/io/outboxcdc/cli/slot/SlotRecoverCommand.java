package io.outboxcdc.cli.slot;

import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.cli.arguments.DatabaseArgument;
import io.outboxcdc.cli.arguments.KafkaArguments;
import io.outboxcdc.cli.arguments.TimeOption;
import io.outboxcdc.cli.arguments.TopicArguments;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.CommandOutput;
import io.outboxcdc.cli.console.Confirmation;
import io.outboxcdc.cli.tables.OutboxTables;
import io.outboxcdc.cli.verify.CannotVerifyException;
import io.outboxcdc.cli.verify.VerifyOptions;
import io.outboxcdc.stack.PostgresAddress;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;

/** Recovers a pipeline from a lost slot in one command. */
@Command(
        name = "recover",
        description = {
            "Recovers from a lost, missing or advanced slot: stops the connector, compares the outbox with Kafka, recreates the slot,"
                    + " replays the missing events in order, resumes the connector and verifies.",
            "Writers block during the replay. Safe to interrupt and rerun. Needs REPLICATION and the privileges of the outbox's owner."
        },
        footer = {"Example:", "  outboxctl slot recover --connector billing --yes"},
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:recovered and clean, or nothing to do",
            "1:failed or refused",
            "2:invalid arguments",
            "3:recovered, but verify is not clean",
            "4:verify is undecided"
        })
final class SlotRecoverCommand implements Callable<Integer> {
    @Parameters(arity = "0..1", paramLabel = "SLOT", description = "If given, it must be the connector's slot.")
    private @Nullable String slot;

    @Mixin
    private DatabaseArgument database = new DatabaseArgument();

    @Mixin
    private ConnectorArgument connector = new ConnectorArgument();

    @Mixin
    private KafkaArguments kafka = new KafkaArguments();

    @Mixin
    private TopicArguments topics = new TopicArguments();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Mixin
    private CommandOutput output = new CommandOutput();

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = TimeOption.class,
            description =
                    "Replay only events written since this time (default: all that Kafka lacks, including those that topic retention has deleted).")
    private @Nullable Instant since;

    @Option(names = "--accept-loss", description = "Proceed even if some events may not be recoverable.")
    private boolean acceptLoss;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "60s",
            description = "How long to wait for delivery when verifying (default: ${DEFAULT-VALUE}).")
    private Duration wait = Duration.ZERO;

    @Override
    public Integer call() throws InterruptedException {
        PostgresAddress address = database.address();
        Properties client = kafka.client();
        Pipeline pipeline = connector.pipeline();
        if (pipeline.routers().isEmpty()
                || pipeline.slot().isEmpty()
                || pipeline.publication().isEmpty()) {
            throw new CommandFailure(
                    "Connector " + connector.name()
                            + " must use pgoutput and an outbox router, and name its slot and publication without a config provider.");
        }
        OutboxTables tables = OutboxTables.of(Optional.of(pipeline));
        String name = slot == null ? tables.slot() : slot;
        VerifyOptions scope = VerifyOptions.of(
                address.jdbcUrl(),
                tables,
                Optional.empty(),
                List.of(name),
                client,
                topics.topics(tables.connector()),
                wait);
        try (Connection connection = address.connect()) {
            return new SlotRecovery(connection, address, connector, scope, output)
                    .run(Optional.ofNullable(since), acceptLoss, confirmation);
        } catch (SQLException | CannotVerifyException e) {
            throw new CommandFailure("Cannot recover slot " + name + " in " + address + ": " + e.getMessage(), e);
        }
    }
}
