package io.outboxcdc.router;

import io.debezium.config.Configuration;
import io.outboxcdc.router.internal.connector.tuning.StreamTuning;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Adds this plugin's extensions of Debezium to a task's configuration, on the worker that runs the task. */
final class TaskExtensions {

    private static final Logger LOG = LoggerFactory.getLogger(TaskExtensions.class);

    /** With it, Debezium 3.8 confirms the slot past the stored offset when PostgreSQL stops, and the next start sees a gap. */
    private static final String SHUTDOWN_DRAIN = "database.shutdown.drain.timeout.ms";

    private TaskExtensions() {}

    static Configuration addTo(Configuration stored) {
        Map<String, String> settings = new HashMap<>(stored.asMap());
        DroppedTypeConverter.addTo(settings);
        // Release 0.2.0 stored this class of its own in task configurations, which outlive an upgrade.
        settings.remove("sourceinfo.struct.maker", "io.outboxcdc.router.internal.tuning.SharedSourceSchema");
        addTimeouts(settings);
        StreamTuning.addDefaults(settings);
        String drain = settings.remove(SHUTDOWN_DRAIN);
        if (drain != null && !drain.strip().equals("0")) {
            LOG.warn("Ignoring {}, because OutboxConnector confirms only stored offsets to the slot.", SHUTDOWN_DRAIN);
        }
        return Configuration.from(settings);
    }

    private static void addTimeouts(Map<String, String> settings) {
        // Without it, a query on a silently dropped connection stalls the reader for as long as TCP retries. An
        // operator's own snapshot query may take longer than that to return its first row.
        if (Stream.of("database.socketTimeout", "snapshot.select.statement.overrides")
                .noneMatch(settings::containsKey)) {
            settings.putIfAbsent("driver.socketTimeout", "30");
        }
        // The reader tests its ordinary connection this often. That is how it notices a shutdown, which waits for it.
        settings.putIfAbsent("status.update.interval.ms", "2000");
        // A confirmation waits while a message is incomplete. Debezium would fail the task before the network resumes,
        // or the connection is replaced.
        settings.putIfAbsent("lsn.flush.timeout.action", "warn");
    }
}
