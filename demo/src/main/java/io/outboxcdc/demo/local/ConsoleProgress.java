package io.outboxcdc.demo.local;

import io.outboxcdc.stack.StartupProgress;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;

/** Prints startup progress to standard error. */
record ConsoleProgress(PrintWriter err) implements StartupProgress {

    @Override
    public void starting(String part) {
        err.printf(Locale.ROOT, "  starting  %s%n", part);
    }

    @Override
    public void ready(String part, Duration took) {
        err.printf(Locale.ROOT, "  ready     %s (%.1f s)%n", part, took.toMillis() / 1000.0);
    }
}
