package io.outboxcdc.monitor;

import io.outboxcdc.health.internal.alert.AlertRule;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.config.ConfigurationReader;
import io.outboxcdc.service.ConfigurationException;
import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.service.Endpoint;
import io.outboxcdc.service.Program;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Starts the monitor from its configuration file. */
public final class Main {

    private static final String USAGE = """

        --once prints the slots and exits: 0 healthy, 1 could not check, 2 invalid arguments, 3 degraded or failing, 4 unknown.
        --json, or --output json, makes --once print JSON.
        With only --jdbc-url, every replication slot of the server is watched. The user needs pg_monitor.""";

    private Main() {}

    /** Takes a configuration file or connection flags, and runs until it is stopped. */
    public static void main(String[] arguments) throws InterruptedException {
        List<String> rest = new ArrayList<>(List.of(arguments));
        boolean once = rest.removeIf("--once"::equals);
        boolean json = once && removeFormat(rest);
        Program.run(
                "slot-monitor",
                USAGE,
                rest.toArray(String[]::new),
                List.of(Endpoint.values()),
                Optional.of(Main::check),
                file -> {
                    boolean namesSlots = ConfigurationReader.namesSlots(file);
                    Configuration given = ConfigurationReader.read(file, AlertRule.names());
                    Configuration configuration = namesSlots ? given : SlotDiscovery.apply(given);
                    if (once) {
                        System.exit(SingleCheck.run(configuration, json, System.out, System.err));
                    }
                    SlotMonitor monitor = SlotMonitor.start(configuration);
                    return new Program.Running("The slot monitor runs at " + monitor.url(), monitor::close);
                });
    }

    /** Removes the output options, and returns whether they ask for JSON. */
    private static boolean removeFormat(List<String> arguments) {
        int option = arguments.indexOf("--output");
        if (option >= 0 && option + 1 < arguments.size()) {
            arguments.set(option, "--output=" + arguments.remove(option + 1));
        }
        arguments.removeIf("--output=text"::equalsIgnoreCase);
        return arguments.removeIf(argument -> argument.matches("(?i)--(output=)?json"));
    }

    private static void check(ConfigurationFile file) throws ConfigurationException, IOException {
        new StateFile(ConfigurationReader.read(file, AlertRule.names()).stateFile()).requireFolder();
    }
}
