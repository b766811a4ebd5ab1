package io.outboxcdc.cli.schema;

import io.outboxcdc.cli.arguments.DatabaseCommand;
import io.outboxcdc.cli.console.Confirmation;
import io.outboxcdc.operations.schema.SchemaPlan;
import io.outboxcdc.operations.schema.SchemaUpgrade;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Removes an installation. */
@Command(
        name = "remove",
        description = "Removes a pipeline from the database, and keeps its outbox. Stop its connector first.")
final class SchemaRemoveCommand extends DatabaseCommand {

    @Mixin
    private SchemaArguments pipeline = new SchemaArguments();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Option(names = "--accept-loss", description = "Proceed although events are undelivered.")
    private boolean acceptLoss;

    @Override
    public Integer call() throws InterruptedException {
        DatabaseAddress address = database.address();
        try (Connection connection = address.connect()) {
            SchemaPlan plan = pipeline.plan(connection, Map.of(), Optional.empty(), false);
            SchemaUpgrade upgrade = new SchemaUpgrade(connection, Duration.ofMinutes(1), output::say);
            upgrade.requireRemovable(plan);
            output.say("This drops the slot, publication, supporting objects and roles of pipeline "
                    + plan.names().name() + ". The table " + plan.names().outbox() + " keeps its rows.");
            if (!confirmation.proceeds()) {
                return output.finishDryRun(0);
            }
            upgrade.remove(plan.names(), acceptLoss);
            return output.finish("removed", 0);
        } catch (SQLException e) {
            throw new OperationException(address, e, "Connect as the role that installed the pipeline.");
        }
    }
}
