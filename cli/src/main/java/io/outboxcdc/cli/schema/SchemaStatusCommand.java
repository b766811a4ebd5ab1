package io.outboxcdc.cli.schema;

import io.outboxcdc.cli.arguments.DatabaseCommand;
import io.outboxcdc.operations.schema.Installation;
import io.outboxcdc.operations.schema.SchemaPlan;
import io.outboxcdc.operations.schema.SchemaVersion;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;

/** Reports whether the schema needs an upgrade. */
@Command(
        name = "status",
        description = "Shows the installed version and settings. Exits with 3 unless the schema is up to date.")
final class SchemaStatusCommand extends DatabaseCommand {

    private static final int NOT_CURRENT = 3;

    @Mixin
    private SchemaArguments pipeline = new SchemaArguments();

    @Override
    public Integer call() {
        DatabaseAddress address = database.address();
        try (Connection connection = address.connect()) {
            SchemaPlan plan = pipeline.plan(connection, Map.of(), Optional.empty(), false);
            SchemaReport.print(plan, _ -> true, output);
            output.say(
                    switch (plan.state()) {
                        case CURRENT ->
                            plan.outbox().exists()
                                    ? "The schema is up to date."
                                    : "The inbox is up to date. To add an outbox, run schema apply --only outbox.";
                        case NEWER ->
                            "The schema is newer than this program, which has version " + SchemaVersion.BUNDLED + ".";
                        case NOT_INSTALLED, OUTDATED, INCOMPLETE ->
                            "To install version " + SchemaVersion.BUNDLED
                                    + ", run schema apply with the same arguments.";
                    });
            return output.finish(plan.state().toString(), plan.state() == Installation.State.CURRENT ? 0 : NOT_CURRENT);
        } catch (SQLException e) {
            throw new OperationException(address, e, "Connect as the pipeline's monitor or owner role.");
        }
    }
}
