package io.outboxcdc.operations;

import java.io.PrintWriter;
import java.util.Locale;

/** Prints progress at most every two seconds, so a short run prints none. */
public final class ProgressLog {

    private static final long EVERY_NANOS = 2_000_000_000L;

    private final PrintWriter err;
    private long shownAt = System.nanoTime();

    public ProgressLog(PrintWriter err) {
        this.err = err;
    }

    public void say(String what) {
        if (System.nanoTime() - shownAt >= EVERY_NANOS) {
            shownAt = System.nanoTime();
            err.println("  " + what);
            err.flush();
        }
    }

    public void count(String what, long done) {
        // Reading the clock costs more than reading a row.
        if (done % 1_000 == 0) {
            say(String.format(Locale.ROOT, "%,d %s", done, what));
        }
    }
}
