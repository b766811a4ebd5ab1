package io.outboxcdc.cli.connector;

import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.cli.arguments.ConnectArgument;
import io.outboxcdc.cli.arguments.DatabaseCommand;
import io.outboxcdc.operations.deploy.ConnectorControl;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.util.List;

/** Lists the outbox connectors of a Connect cluster. */
@Command(
        name = "list",
        description = "Lists the outbox connectors with their state, slot and, given the database, retained WAL.")
public final class ListCommand extends DatabaseCommand {
    private static final String COLUMNS = "%-24s %-10s %-28s %s";

    @Mixin
    private ConnectArgument connect = new ConnectArgument();

    @Override
    public Integer call() {
        List<ConnectorControl.Summary> all =
                new ConnectorControl(connect.client(), connect::reader, database.optional()).list();
        output.put("connectors", all);
        if (!output.isJson()) {
            output.say(
                    all.isEmpty()
                            ? "There is no outbox connector at " + connect.url() + "."
                            : COLUMNS.formatted("CONNECTOR", "STATE", "SLOT", "RETAINED WAL"));
            for (ConnectorControl.Summary each : all) {
                Long retained = each.retainedBytes();
                output.say(COLUMNS.formatted(
                        each.name(), each.state(), each.slot(), retained == null ? "-" : Words.bytes(retained)));
            }
        }
        return output.finish("listed", 0);
    }
}
