package io.outboxcdc.monitor.internal.incident;

/**
 * What a notification says of one alert. The page has the rest.
 *
 * @param what what broke, by name
 * @param step the one thing to do next; each SQL statement has its own line
 */
public record Brief(String what, String step) {

    public static final String FOLLOW_RUNBOOK = "Follow the runbook.";
}
