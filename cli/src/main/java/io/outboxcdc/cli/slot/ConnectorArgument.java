package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.arguments.ConnectArgument;
import io.outboxcdc.operations.slot.SlotConnector;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.HashMap;
import java.util.Map;

/** The connector that reads a slot. */
final class ConnectorArgument {
    /** Caches the connectors, because each has an HTTP client with its own threads. */
    private final Map<String, SlotConnector> connectors = new HashMap<>();

    @Mixin
    private ConnectArgument connect = new ConnectArgument();

    @Option(
            names = "--connector",
            paramLabel = "NAME",
            description = "Connector that reads the slot" + ConnectArgument.DEFAULT_CONNECTOR)
    private @Nullable String connector;

    boolean isGiven() {
        return connect.isGiven();
    }

    SlotConnector get() {
        return named(connect.connector(connector));
    }

    /** Another connector of the same cluster. */
    SlotConnector named(String name) {
        return connectors.computeIfAbsent(
                name, key -> new SlotConnector(name, connect.url(), connect.client(), () -> connect.reader(name)));
    }
}
