package io.outboxcdc.cli.replay;

import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.operations.replay.ReplaySelection;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Which events to replay. An event must match every option, and any value of a repeated option. */
final class SelectionArguments {
    @Parameters(paramLabel = "ID", description = "Event ids.")
    private List<String> ids = new ArrayList<>();

    @Option(names = "--aggregate-type", paramLabel = "TYPE", description = "Events of this aggregate type; repeatable.")
    private List<String> types = new ArrayList<>();

    @Option(names = "--aggregate-id", paramLabel = "KEY", description = "Events of this aggregate; repeatable.")
    private List<String> keys = new ArrayList<>();

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Events created since this time: 2026-11-30T12:00:00Z, or 2h for two hours ago.")
    private @Nullable Instant since;

    @Option(names = "--until", paramLabel = "TIME", description = "Events created before this time.")
    private @Nullable Instant until;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    void validate() {
        if (ids.isEmpty() && types.isEmpty() && keys.isEmpty() && since == null && until == null) {
            throw new UsageError("select events by id, --aggregate-type, --aggregate-id, --since or --until.");
        }
        if (since != null && until != null && !since.isBefore(until)) {
            throw new UsageError("--since must be earlier than --until.");
        }
    }

    /** Identifies the selection. It is the same for each run with the same arguments, including relative times. */
    String fingerprint() {
        List<List<String>> arguments = List.of(
                ids,
                types,
                keys,
                command.findOption("--since").originalStringValues(),
                command.findOption("--until").originalStringValues());
        return UUID.nameUUIDFromBytes(arguments.toString().getBytes(UTF_8))
                .toString()
                .substring(0, 8);
    }

    ReplaySelection selection() {
        return new ReplaySelection(ids, types, keys, since, until);
    }
}
