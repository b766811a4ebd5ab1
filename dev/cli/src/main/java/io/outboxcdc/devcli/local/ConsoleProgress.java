package io.outboxcdc.devcli.local;

import io.outboxcdc.stack.StartupProgress;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;

/** Prints startup progress to standard error. */
public final class ConsoleProgress implements StartupProgress {

    private final PrintWriter err;

    public ConsoleProgress(PrintWriter err) {
        this.err = err;
    }

    @Override
    public synchronized void starting(String part) {
        err.printf(Locale.ROOT, "  starting  %s%n", part);
        err.flush();
    }

    @Override
    public synchronized void ready(String part, Duration took) {
        err.printf(Locale.ROOT, "  ready     %s (%.1f s)%n", part, took.toMillis() / 1000.0);
        err.flush();
    }
}
