package io.outboxcdc.it;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The monitor's jar in a process of its own, which can be killed. */
final class MonitorProcess extends LoggedProcess {

    private MonitorProcess(ProcessBuilder builder, Path log, Map<String, String> environment) {
        super(builder, log, environment);
    }

    /** Starts it, and returns when it serves. */
    static MonitorProcess start(Path configuration, Path log) throws IOException {
        return start(TestHome.path(), configuration, log);
    }

    /** The monitor that was built in {@code home}. */
    static MonitorProcess start(Path home, Path configuration, Path log) throws IOException {
        return start(home, configuration, log, Map.of(WatchedPipeline.PASSWORD, WatchedPipeline.SECRET));
    }

    static MonitorProcess start(Path home, Path configuration, Path log, Map<String, String> environment)
            throws IOException {
        Files.deleteIfExists(log);
        String jar = home.resolve("monitoring/target/slot-monitor.jar").toString();
        MonitorProcess monitor = new MonitorProcess(java(128, "-jar", jar, configuration.toString()), log, environment);
        monitor.start();
        monitor.url();
        return monitor;
    }

    long pid() {
        return process().pid();
    }

    URI url() {
        return URI.create(awaitOutput("runs at (\\S+)").group(1));
    }
}
