package io.outboxcdc.router;

import io.debezium.config.Configuration;
import io.outboxcdc.router.internal.tuning.SharedSourceSchema;

import java.util.HashMap;
import java.util.Map;

/** Adds this plugin's extensions of Debezium to a task's configuration, on the worker that runs the task. */
final class TaskExtensions {

    private TaskExtensions() {}

    static Configuration addTo(Configuration stored) {
        Map<String, String> settings = new HashMap<>(stored.asMap());
        DroppedTypeConverter.addTo(settings);
        SharedSourceSchema.addTo(settings);
        return Configuration.from(settings);
    }
}
