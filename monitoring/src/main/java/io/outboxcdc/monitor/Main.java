package io.outboxcdc.monitor;

import io.outboxcdc.admin.internal.alert.AlertRule;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.config.ConfigurationReader;
import io.outboxcdc.service.Endpoint;
import io.outboxcdc.service.Program;

import java.util.List;

/** Starts the monitor from its configuration file. */
public final class Main {

    private Main() {}

    /** Takes a configuration file or connection flags, and runs until it is stopped. */
    public static void main(String[] arguments) throws InterruptedException {
        Program.run("slot-monitor", arguments, List.of(Endpoint.values()), file -> {
            boolean namesSlots = ConfigurationReader.namesSlots(file);
            Configuration configuration = ConfigurationReader.read(file, AlertRule.names());
            SlotMonitor monitor = SlotMonitor.start(namesSlots ? configuration : SlotDiscovery.apply(configuration));
            return new Program.Running("The slot monitor runs at " + monitor.url(), monitor::close);
        });
    }
}
