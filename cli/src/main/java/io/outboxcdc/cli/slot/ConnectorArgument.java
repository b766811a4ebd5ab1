package io.outboxcdc.cli.slot;

import io.outboxcdc.admin.connect.ConnectClient;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.cli.arguments.ConnectArgument;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.slot.Situation.Reader;
import io.outboxcdc.monitor.core.ConnectorFacts;
import io.outboxcdc.monitor.core.Reading;
import io.outboxcdc.monitor.core.StoredOffset;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The connector that reads a slot. */
final class ConnectorArgument {
    @Mixin
    private ConnectArgument connect = new ConnectArgument();

    @Option(
            names = "--connector",
            paramLabel = "NAME",
            defaultValue = "outbox",
            description = "Connector that reads the slot (default: ${DEFAULT-VALUE}).")
    private String connector = "";

    boolean isGiven() {
        return connect.isGiven();
    }

    String name() {
        return connector;
    }

    ConnectClient client() {
        return connect.client();
    }

    Pipeline pipeline() {
        return Pipeline.of(client().config(connector).orElseThrow(this::missing));
    }

    /** The connector's current state and offset. */
    Reader read() {
        Reading<Map<String, ConnectorFacts>> reading = connect.reader(connector).read();
        ConnectorFacts found = reading.value()
                .orElseThrow(() -> new CommandFailure(reading.reason().orElse("") + "."))
                .get(connector);
        if (found == null) {
            throw missing();
        }
        Optional<StoredOffset> offset = found.offset()
                .value()
                .orElseThrow(() -> new CommandFailure("Cannot read the offset of connector " + connector + ": "
                        + found.offset().reason().orElse("") + "."));
        return Reader.of(found, offset);
    }

    private CommandFailure missing() {
        List<String> shards = client().withShards(connector);
        if (!shards.isEmpty()) {
            return new CommandFailure("Pipeline " + connector + " has shards. Choose one with --connector: "
                    + String.join(", ", shards) + ".");
        }
        return new CommandFailure("There is no connector " + connector + " at " + connect.url()
                + ". Check --connector. Connect keeps the offsets of"
                + " a deleted connector; to inspect them, create it with \"initial_state\": \"STOPPED\".");
    }
}
