package io.outboxcdc.monitor.alert;

import io.outboxcdc.health.alert.AlertRule;

/**
 * Where a notification sends its reader.
 *
 * @param page the URL of the monitor's page or, if other hosts cannot open it, where it is
 */
public record Links(String runbook, String page) {

    public static final Links NONE = new Links("", "");

    /** The rule's section in the runbook. */
    public String runbook(AlertRule rule) {
        return runbook + "#" + rule.anchor();
    }

    /** A chat cannot open a path, so without a URL this says where the section is. */
    public String runbookInChat(AlertRule rule) {
        return runbook.startsWith("docs/")
                ? "see " + rule.alertName() + " in the runbook on the monitor's page."
                : runbook(rule);
    }
}
