package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.config.ConfigurationReader;
import io.outboxcdc.monitor.config.OptionFlags;
import io.outboxcdc.monitor.discovery.SlotDiscovery;
import io.outboxcdc.service.ConfigurationException;
import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.service.Endpoint;
import io.outboxcdc.service.Program;
import io.outboxcdc.service.internal.Flag;
import io.outboxcdc.service.internal.FlagValues;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Starts the monitor from its configuration file. */
public final class Main {

    private static final Flag ONCE = Flag.withoutValue("--once", "prints the slots and exits");
    private static final Flag TEST_ALERT =
            Flag.withoutValue("--test-alert", "sends a test notification, prints the answer and exits");
    private static final Flag JSON = Flag.withoutValue("--json", "makes --once print JSON");
    private static final Flag OUTPUT = new Flag("--output", "text|json", "the format of --once", Main::requireFormat);

    static final List<Flag> FLAGS = List.of(
            OptionFlags.WAL_VOLUME,
            OptionFlags.PORT,
            OptionFlags.WEBHOOK_URL,
            OptionFlags.INCIDENTS,
            TEST_ALERT,
            Flag.CHECK,
            ONCE,
            JSON,
            OUTPUT);

    private static final String RUNS_AT = "The slot monitor runs at ";

    private static final String FOOTER = """

        Exit codes of --once: 0 healthy, 1 could not check, 2 invalid arguments, 3 degraded or failing, 4 unknown.
        With only --jdbc-url, every replication slot of the server is watched. The user needs pg_monitor.""";

    private Main() {}

    /** Takes a configuration file or connection flags, and runs until it is stopped. */
    public static void main(String[] arguments) throws InterruptedException {
        Program.runWithFlags(
                "slot-monitor", FOOTER, arguments, List.of(Endpoint.values()), FLAGS, Main::checker, Main::starter);
    }

    private static Program.Check checker(FlagValues flags) {
        requireCompatible(flags);
        return file -> {
            OptionFlags.apply(flags, file);
            new StateFile(ConfigurationReader.read(file, AlertRule.names()).stateFile()).requireFolder();
        };
    }

    private static Program.Start starter(FlagValues flags) {
        requireCompatible(flags);
        return file -> start(flags, file);
    }

    @SuppressWarnings("SystemOut") // the command's result
    private static Program.Running start(FlagValues flags, ConfigurationFile file)
            throws ConfigurationException, IOException {
        OptionFlags.apply(flags, file);
        boolean namesSlots = ConfigurationReader.namesSlots(file);
        boolean namesConnector = ConfigurationReader.namesConnector(file);
        Configuration given = ConfigurationReader.read(file, AlertRule.names());
        if (flags.has(TEST_ALERT)) {
            System.exit(ReceiverCheck.run(given.alerts(), System.out, System.err));
        }
        Optional<SlotDiscovery> discovery =
                namesSlots ? Optional.empty() : SlotDiscovery.of(given, namesConnector, file.environment());
        if (flags.has(ONCE)) {
            boolean json = flags.has(JSON) || flags.value(OUTPUT).orElse("").equalsIgnoreCase("json");
            discovery.ifPresent(SlotDiscovery::searchNow);
            System.exit(SingleCheck.run(
                    discovery.map(SlotDiscovery::configuration).orElse(given),
                    discovery.map(SlotDiscovery::notices).orElse(List.of()),
                    json,
                    System.out,
                    System.err));
        }
        if (discovery.isPresent()) {
            DiscoveringMonitor monitor = DiscoveringMonitor.start(discovery.get());
            return new Program.Running(RUNS_AT + monitor.url(), monitor::close);
        }
        SlotMonitor monitor = SlotMonitor.start(given);
        return new Program.Running(RUNS_AT + monitor.url(), monitor::close);
    }

    @SuppressWarnings("SystemOut") // before there is a log
    private static void requireCompatible(FlagValues flags) {
        if (flags.has(TEST_ALERT) && (flags.has(ONCE) || flags.has(Flag.CHECK))) {
            System.err.println("--test-alert cannot be combined with --once or --check.");
            System.exit(Flag.USAGE_EXIT_CODE);
        }
        if (!flags.has(ONCE) && (flags.has(JSON) || flags.has(OUTPUT))) {
            System.err.println("--json and --output need --once.");
            System.exit(Flag.USAGE_EXIT_CODE);
        }
    }

    private static void requireFormat(String format) {
        if (!format.matches("(?i)text|json")) {
            throw new IllegalArgumentException("use text or json");
        }
    }
}
