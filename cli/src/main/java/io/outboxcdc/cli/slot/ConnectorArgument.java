package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.arguments.ConnectArgument;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.cli.slot.Situation.Reader;
import io.outboxcdc.monitor.core.ConnectorFacts;
import io.outboxcdc.monitor.core.Reading;
import io.outboxcdc.monitor.core.StoredOffset;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.util.Map;
import java.util.Optional;

/** The connector that reads a slot. */
final class ConnectorArgument {

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Mixin
    private ConnectArgument connect = new ConnectArgument();

    @Option(
            names = "--connector",
            paramLabel = "NAME",
            defaultValue = "outbox",
            description = "The connector that reads the slot (default: ${DEFAULT-VALUE}).")
    private String connector = "";

    @Option(
            names = "--without-connector",
            description = "In place of --connect-url: no connector reads the slot any more, nor will one.")
    private boolean without;

    /**
     * The connector as it is now; empty when the user says that there is none.
     *
     * @throws CommandFailure when it is not there, or cannot be asked
     */
    Optional<Reader> read() {
        if (without == connect.isGiven()) {
            throw UsageError.of(
                    command,
                    "give --connect-url, so that the connector and its offset can be looked at, or --without-connector.");
        }
        if (without) {
            return Optional.empty();
        }
        Reading<Map<String, ConnectorFacts>> reading = connect.reader(connector).read();
        Map<String, ConnectorFacts> all = reading.value()
                .orElseThrow(() -> new CommandFailure(reading.reason().orElse("") + ". Nothing is done."));
        ConnectorFacts found = all.get(connector);
        if (found == null) {
            throw new CommandFailure(
                    "There is no connector " + connector + " at " + connect.url() + ". Its offset can be kept"
                            + " nevertheless, and is seen only while there is one: create it with \"initial_state\": \"STOPPED\", or"
                            + " give --without-connector when none will read this slot again.");
        }
        return Optional.of(reader(found));
    }

    private static Reader reader(ConnectorFacts found) {
        Optional<StoredOffset> offset = found.offset()
                .value()
                .orElseThrow(() -> new CommandFailure("The offset of connector " + found.name() + " cannot be read: "
                        + found.offset().reason().orElse("") + ". Nothing is done."));
        return Reader.of(found, offset);
    }
}
