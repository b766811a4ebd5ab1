package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.config.ConfigurationReader;
import io.outboxcdc.monitor.config.NamedInFile;
import io.outboxcdc.monitor.config.OptionFlags;
import io.outboxcdc.monitor.discovery.SlotDiscovery;
import io.outboxcdc.service.ConfigurationException;
import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.service.Endpoint;
import io.outboxcdc.service.Launcher;
import io.outboxcdc.service.Program;
import io.outboxcdc.service.Values;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/** Starts the monitor from its configuration file. */
@Command(
        name = "slot-monitor",
        footer = {
            "Exit codes of --once: 0 healthy, 1 could not check, 2 invalid arguments, 3 degraded or failing, 4 unknown.",
            "With only --jdbc-url, every replication slot of the server is watched. The user needs pg_monitor."
        })
public final class Main implements Program {

    private static final String RUNS_AT = "The slot monitor runs at ";

    @Mixin
    private final OptionFlags options = new OptionFlags();

    @Option(
            names = "--test-alert",
            arity = "0",
            description = "Sends a test notification, prints the answer and exits.")
    private boolean testAlert;

    @Option(names = "--check", arity = "0", description = "Validates the configuration and exits.")
    private boolean check;

    @Option(names = "--once", arity = "0", description = "Prints the slots and exits.")
    private boolean once;

    @Option(names = "--json", arity = "0", description = "Makes --once print JSON.")
    private boolean json;

    @Option(names = "--output", paramLabel = "text|json", description = "The format of --once.")
    private @Nullable String output;

    Main() {}

    /** Takes a configuration file or connection flags, and runs until it is stopped. */
    public static void main(String[] arguments) {
        Launcher.launch(new Main(), arguments);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.values());
    }

    @Override
    public boolean takesSeveralFiles() {
        return true;
    }

    /** A monitor has one page and one state, so those of its first service apply. */
    @Override
    public Optional<String> merge(String key, String first, String second) {
        return switch (key) {
            case "databases", "connect.clusters" ->
                Optional.of(String.join(",", new LinkedHashSet<>(Values.names(first + "," + second))));
            case "state.file", "http.token", "http.port" -> Optional.of(first.isEmpty() ? second : first);
            default -> Optional.empty();
        };
    }

    @Override
    public void validateFlags() {
        options.validate();
        if (output != null && !output.matches("(?i)text|json")) {
            throw new IllegalArgumentException("--output: use text or json");
        }
        if (testAlert && (once || check)) {
            throw new IllegalArgumentException("--test-alert cannot be combined with --once or --check.");
        }
        if (!once && (json || output != null)) {
            throw new IllegalArgumentException("--json and --output need --once.");
        }
    }

    @Override
    @SuppressWarnings("SystemOut") // the command's result
    public int run(ConfigurationFile file) throws ConfigurationException, IOException, InterruptedException {
        options.apply(file);
        NamedInFile named = NamedInFile.of(file);
        Configuration given = ConfigurationReader.read(file, AlertRule.names());
        if (check) {
            new StateFile(given.stateFile()).requireFolder();
            System.out.println("The configuration is valid.");
            return ExitCode.OK;
        }
        if (testAlert) {
            return ReceiverCheck.run(given.alerts(), System.out, System.err);
        }
        Optional<SlotDiscovery> discovery = SlotDiscovery.of(given, named, file.environment());
        if (once) {
            discovery.ifPresent(SlotDiscovery::searchNow);
            return SingleCheck.run(
                    discovery.map(SlotDiscovery::configuration).orElse(given),
                    discovery.map(SlotDiscovery::notices).orElse(List.of()),
                    json || "json".equalsIgnoreCase(output),
                    System.out,
                    System.err);
        }
        if (discovery.isPresent()) {
            DiscoveringMonitor monitor = DiscoveringMonitor.start(discovery.get());
            return Launcher.serve(RUNS_AT + monitor.url(), monitor::close);
        }
        SlotMonitor monitor = SlotMonitor.start(given);
        return Launcher.serve(RUNS_AT + monitor.url(), monitor::close);
    }
}
