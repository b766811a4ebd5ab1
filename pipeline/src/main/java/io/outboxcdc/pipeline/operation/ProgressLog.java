package io.outboxcdc.pipeline.operation;

import io.outboxcdc.service.Job;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Prints progress when it has changed, and at most every two seconds, so a short run prints none. */
public final class ProgressLog {

    public interface Reminder extends AutoCloseable {
        @Override
        void close();
    }

    private static final long EVERY_NANOS = 2_000_000_000L;
    private static final long SILENCE_NANOS = 7_000_000_000L;

    private final PrintWriter err;
    private volatile String latest = "";
    private volatile String printed = "";
    private volatile long shownAt = System.nanoTime();

    public ProgressLog(PrintWriter err) {
        this.err = err;
    }

    /** Repeats the latest message until it is closed, because one statement of the database can run for minutes. */
    public Reminder remind() {
        latest = "";
        long start = System.nanoTime();
        return Job.every("progress", Duration.ofSeconds(1), () -> repeat(start))::close;
    }

    /** Notes a step that was printed elsewhere, for {@link #remind}. */
    public void shown(String step) {
        latest = step;
        shownAt = System.nanoTime();
    }

    public void count(String what, long done, long total) {
        say(String.format(Locale.ROOT, "%,d of %,d %s", done, total, what));
    }

    public void say(String what) {
        latest = what;
        if (System.nanoTime() - shownAt >= EVERY_NANOS && !what.equals(printed)) {
            printed = what;
            print(what);
        }
    }

    public void count(String what, long done) {
        // Reading the clock costs more than reading a row.
        if (done % 1_000 == 0) {
            say(String.format(Locale.ROOT, "%,d %s", done, what));
        }
    }

    private void repeat(long start) {
        long now = System.nanoTime();
        if (!latest.isEmpty() && Math.min(now - shownAt, now - start) >= SILENCE_NANOS) {
            print(latest + " (" + TimeUnit.NANOSECONDS.toSeconds(now - start) + " s so far)");
        }
    }

    private void print(String what) {
        shownAt = System.nanoTime();
        err.println("  " + what);
        err.flush();
    }
}
