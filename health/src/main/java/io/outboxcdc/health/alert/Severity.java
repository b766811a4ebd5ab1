package io.outboxcdc.health.alert;

import java.util.Locale;

/** How urgent an alert is. */
public enum Severity {
    /** Events are lost, at risk or not delivered. */
    PAGE,
    /** Needs attention within a day. */
    WARNING;

    public boolean isAtLeast(Severity other) {
        return compareTo(other) <= 0;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
