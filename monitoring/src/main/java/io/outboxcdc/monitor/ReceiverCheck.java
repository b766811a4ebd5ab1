package io.outboxcdc.monitor;

import io.outboxcdc.monitor.alert.AlertmanagerReceiver;
import io.outboxcdc.monitor.alert.HttpAnswer;
import io.outboxcdc.monitor.alert.Links;
import io.outboxcdc.monitor.alert.WebhookReceiver;
import io.outboxcdc.monitor.config.Configuration;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.Map;

/** Sends a test notification to each configured receiver, and prints its answer. */
final class ReceiverCheck {

    private static final String TEXT = "This is a test notification from the slot monitor. No action is needed.";

    @FunctionalInterface
    private interface Probe {
        HttpAnswer send(String text) throws IOException;
    }

    private ReceiverCheck() {}

    /** Returns the exit code. */
    static int run(Configuration.Alerts alerts, PrintStream out, PrintStream err) {
        Map<String, Probe> probes = new LinkedHashMap<>();
        alerts.webhook().ifPresent(url -> probes.put("The webhook", new WebhookReceiver(url, Links.NONE)::test));
        alerts.alertmanager()
                .ifPresent(url ->
                        probes.put("Alertmanager", new AlertmanagerReceiver(url, Links.NONE, Clock.systemUTC())::test));
        if (probes.isEmpty()) {
            err.println(
                    "No receiver is configured. Set OUTBOX_WEBHOOK_URL, alert.webhook.url or alert.alertmanager.url.");
            return 1;
        }
        int exitCode = 0;
        for (Map.Entry<String, Probe> probe : probes.entrySet()) {
            try {
                out.println(probe.getKey() + " answered " + probe.getValue().send(TEXT)
                        + ". That does not prove delivery: check that the test notification has arrived.");
            } catch (IOException e) {
                err.println(probe.getKey() + " did not accept the test notification: " + e.getMessage()
                        + ". Check its URL, and that the service takes this format.");
                exitCode = 1;
            }
        }
        return exitCode;
    }
}
