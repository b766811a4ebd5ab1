package io.outboxcdc.evidence;

import org.jspecify.annotations.Nullable;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.Timer;
import java.util.TimerTask;
import java.util.function.Consumer;

/**
 * Ends a test JVM in which no test starts or finishes for longer than the timeout. Jupiter's own timeout comes first, but
 * it only interrupts, which does not end a read from a socket, and it covers neither dynamic nor property tests.
 */
public final class Watchdog {

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofMinutes(1);

    private static volatile long lastProgress;
    private static @Nullable Timer timer;

    private Watchdog() {}

    /** Restarts the countdown. Call it while you wait for something that has no time limit. */
    public static void noteProgress() {
        lastProgress = System.nanoTime();
    }

    static synchronized void start(Duration timeout, Consumer<String> reportThreads) {
        stop();
        noteProgress();
        // Leaves a test that Jupiter has interrupted the time to clean up.
        Duration limit = timeout.plus(timeout.dividedBy(4));
        timer = new Timer("test-watchdog", true);
        timer.schedule(
                new TimerTask() {
                    @Override
                    public void run() {
                        if (System.nanoTime() - lastProgress > limit.toNanos()) {
                            reportThreads.accept(threads());
                            exit();
                        }
                    }
                },
                CHECK_INTERVAL.toMillis(),
                CHECK_INTERVAL.toMillis());
    }

    static synchronized void stop() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    /** {@code ThreadInfo.toString} would stop after eight frames. */
    private static String threads() {
        StringBuilder dump = new StringBuilder();
        for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false)) {
            dump.append("\"%s\" %s".formatted(thread.getThreadName(), thread.getThreadState()));
            if (thread.getLockOwnerName() != null) {
                dump.append(" for a lock of \"%s\"".formatted(thread.getLockOwnerName()));
            }
            for (StackTraceElement frame : thread.getStackTrace()) {
                dump.append("\n\tat ").append(frame);
            }
            dump.append('\n');
        }
        return dump.toString();
    }

    /** The shutdown hooks stop the servers, but they may hang on the same cause as the test. */
    private static void exit() {
        new Timer("test-watchdog-halt", true)
                .schedule(
                        new TimerTask() {
                            @Override
                            public void run() {
                                Runtime.getRuntime().halt(1);
                            }
                        },
                        SHUTDOWN_TIMEOUT.toMillis());
        System.exit(1);
    }
}
