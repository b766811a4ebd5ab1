package io.outboxcdc.router;

import io.debezium.config.Configuration;
import io.outboxcdc.router.internal.connector.tuning.SharedSourceSchema;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.Map;

/** Adds this plugin's extensions of Debezium to a task's configuration, on the worker that runs the task. */
final class TaskExtensions {

    private static final Logger LOG = LoggerFactory.getLogger(TaskExtensions.class);

    /** With it, Debezium 3.8 confirms the slot past the stored offset when PostgreSQL stops, and the next start sees a gap. */
    private static final String SHUTDOWN_DRAIN = "database.shutdown.drain.timeout.ms";

    private TaskExtensions() {}

    static Configuration addTo(Configuration stored) {
        Map<String, String> settings = new HashMap<>(stored.asMap());
        DroppedTypeConverter.addTo(settings);
        SharedSourceSchema.addTo(settings);
        String drain = settings.remove(SHUTDOWN_DRAIN);
        if (drain != null && !drain.strip().equals("0")) {
            LOG.warn("Ignoring {}, because OutboxConnector confirms only stored offsets to the slot.", SHUTDOWN_DRAIN);
        }
        return Configuration.from(settings);
    }
}
