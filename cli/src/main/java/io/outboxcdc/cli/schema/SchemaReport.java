package io.outboxcdc.cli.schema;

import io.outboxcdc.cli.console.CommandOutput;
import io.outboxcdc.operations.schema.Installation;
import io.outboxcdc.operations.schema.SchemaPlan;
import io.outboxcdc.operations.schema.SchemaVersion;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/** Prints the versions and settings of a pipeline's schema. */
final class SchemaReport {

    private SchemaReport() {}

    static void print(SchemaPlan plan, Predicate<String> showsSetting, CommandOutput output) {
        output.put("name", plan.names().name());
        output.put("availableVersion", SchemaVersion.BUNDLED.toString());
        output.put("settings", plan.settings());
        output.say("Pipeline " + plan.names().name() + ":");
        print("outbox", plan.outbox(), output);
        print("inbox", plan.inbox(), output);
        plan.settings().forEach((key, value) -> {
            String before = plan.installed().getOrDefault(key, value);
            if (showsSetting.test(key)) {
                output.say("  " + key + "=" + value + (before.equals(value) ? "" : " (installed: " + before + ")"));
            }
        });
        if ("off".equals(plan.settings().get("outbox.replication"))
                && "off".equals(plan.settings().get("outbox.polling"))) {
            output.say("No slot is registered. schema apply --set replication=on creates one.");
        }
    }

    private static void print(String part, Installation installation, CommandOutput output) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("table", installation.table().toString());
        json.put("status", installation.state().toString());
        installation.version().ifPresent(version -> json.put("version", version.toString()));
        json.put("pending", installation.pending());
        output.put(part, json);
        if (installation.exists() || part.equals("outbox")) {
            output.say("  " + installation + ".");
        }
    }
}
