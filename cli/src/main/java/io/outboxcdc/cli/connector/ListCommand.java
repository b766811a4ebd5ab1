package io.outboxcdc.cli.connector;

import io.outboxcdc.cli.arguments.ConnectArgument;
import io.outboxcdc.cli.arguments.DatabaseCommand;
import io.outboxcdc.operations.deploy.ConnectorControl;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import io.outboxcdc.pipeline.postgres.slot.InactiveSlots;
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
        List<ConnectorControl.Summary> all;
        try {
            all = new ConnectorControl(connect.client(), connect::reader, database.optional()).list();
        } catch (ConnectRestException e) {
            unusedSlots(List.of());
            throw e;
        }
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
        unusedSlots(all.stream().map(ConnectorControl.Summary::slot).toList());
        return output.finish("listed", 0);
    }

    private void unusedSlots(List<String> listed) {
        database.optional().map(address -> InactiveSlots.read(address, listed)).ifPresent(reading -> {
            reading.reason().ifPresent(why -> output.err().println("Cannot read the slots: " + why));
            reading.value().ifPresent(slots -> {
                output.put("unused_slots", slots);
                slots.forEach(slot -> output.say(slot.finding().toString()));
            });
        });
    }
}
