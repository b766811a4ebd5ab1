package io.outboxcdc.cli.holds;

import io.outboxcdc.cli.arguments.DatabaseCommand;
import io.outboxcdc.cli.arguments.PipelineArguments;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.schema.HoldInstallation;
import io.outboxcdc.operations.schema.SchemaUpgrade;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.sql.TableName;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Installs the hold tables for a connector's outbox. */
@Command(
        name = "install",
        description =
                "Installs the hold tables beside your own outbox table, grants them to the connector's login, and restarts an OutboxConnector. Safe to rerun.")
final class InstallHoldsCommand extends DatabaseCommand {

    private static final Duration WAIT = Duration.ofMinutes(5);

    @Mixin
    private PipelineArguments pipeline = new PipelineArguments(Access.CHANGE);

    @Option(names = "--login", paramLabel = "ROLE", description = "The connector's login (default: database.user).")
    private @Nullable String login;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Begins the names of the roles (default: as installed, or holds_ and the slot's name).")
    private @Nullable String name;

    @Override
    public Integer call() throws InterruptedException {
        DatabaseAddress address = database.address();
        Pipeline connector = pipeline.read()
                .orElseThrow(() -> new UsageError("Name the connector with --connector or --connector-config."));
        String role = Optional.ofNullable(login)
                .or(connector::role)
                .orElseThrow(() -> new UsageError("The connector does not spell out database.user. Pass --login."));
        HoldInstallation.requireHolding(connector);
        OutboxTables outbox = OutboxTables.of(Optional.of(connector));
        try (Connection connection = address.connect()) {
            SchemaUpgrade upgrade = new SchemaUpgrade(connection, WAIT, output::say);
            upgrade.lock();
            TableName table = HoldInstallation.choose(connection, MappedTable.ids(outbox.selected(connection)));
            HoldInstallation.plan(connection, table, outbox.slot(), role, Optional.ofNullable(name))
                    .apply(upgrade);
            output.put("table", table.unquoted());
            output.say("The hold tables of " + table.unquoted() + " are installed.");
        } catch (IllegalArgumentException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        } catch (SQLException e) {
            throw new OperationException(address, e, "Log in as a role that may create and grant roles.");
        }
        // A task looks for the tables only when it starts.
        if (connector.usesOutboxConnector()) {
            List<String> restarted = pipeline.restart();
            output.say(
                    restarted.isEmpty()
                            ? "If the connector is running, restart its task."
                            : "Restarted " + String.join(", ", restarted) + ".");
        } else {
            output.say("Nothing is held until you set connector.class=io.outboxcdc.router.OutboxConnector.");
        }
        return output.finish("installed", 0);
    }
}
