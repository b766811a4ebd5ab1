package io.outboxcdc.monitor;

import io.outboxcdc.health.internal.alert.AlertRule;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.config.ConfigurationReader;
import io.outboxcdc.service.ConfigurationException;
import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.service.Endpoint;
import io.outboxcdc.service.Program;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Starts the monitor from its configuration file. */
public final class Main {

    private Main() {}

    /** Takes a configuration file or connection flags, and runs until it is stopped. */
    public static void main(String[] arguments) throws InterruptedException {
        Program.run("slot-monitor", arguments, List.of(Endpoint.values()), Optional.of(Main::check), file -> {
            boolean namesSlots = ConfigurationReader.namesSlots(file);
            Configuration configuration = ConfigurationReader.read(file, AlertRule.names());
            SlotMonitor monitor = SlotMonitor.start(namesSlots ? configuration : SlotDiscovery.apply(configuration));
            return new Program.Running("The slot monitor runs at " + monitor.url(), monitor::close);
        });
    }

    private static void check(ConfigurationFile file) throws ConfigurationException, IOException {
        new StateFile(ConfigurationReader.read(file, AlertRule.names()).stateFile()).requireFolder();
    }
}
