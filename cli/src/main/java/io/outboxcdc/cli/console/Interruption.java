package io.outboxcdc.cli.console;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Handles SIGINT and SIGTERM. A command that supports a graceful stop is notified, and chooses its exit code. For other
 * commands, and on a second signal, the JVM shuts down, which stops everything that the command started. Thread-safe.
 */
public final class Interruption {

    /** The exit code without a graceful stop: 128 + SIGINT, as shells report it. */
    public static final int EXIT_CODE = 130;

    private final CountDownLatch requested = new CountDownLatch(1);
    private volatile boolean endsInOrder;
    private @Nullable Thread breakable;

    public static Interruption install() {
        Interruption interruption = new Interruption();
        Signals.onEach(List.of("INT", "TERM"), interruption::request);
        return interruption;
    }

    /** Declares that the command calls {@link #await} and stops by itself after a signal. */
    public void endsInOrder() {
        endsInOrder = true;
    }

    public boolean isRequested() {
        return requested.getCount() == 0;
    }

    /** Waits for a signal, and returns false on timeout. */
    public boolean await(Duration atMost) throws InterruptedException {
        return requested.await(atMost.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Runs long work on this thread, which the first signal interrupts. A failure caused by that interrupt is ignored. */
    public void breakingOff(Runnable work) {
        synchronized (this) {
            if (isRequested()) {
                return;
            }
            breakable = Thread.currentThread();
        }
        try {
            work.run();
        } catch (RuntimeException e) {
            if (!isRequested()) {
                throw e;
            }
        } finally {
            synchronized (this) {
                breakable = null;
                if (isRequested()) {
                    // Clear the interrupt, or it would abort the graceful stop too.
                    Thread.interrupted();
                }
            }
        }
    }

    synchronized void request() {
        boolean again = isRequested();
        requested.countDown();
        if (breakable != null && !again) {
            breakable.interrupt();
        }
        if (again || !endsInOrder) {
            // Exit on another thread, because the shutdown takes time and must not block a further signal.
            new Thread(() -> System.exit(EXIT_CODE), "interruption").start();
        }
    }

    /**
     * Handles signals without starting the JVM's shutdown, after which the exit code cannot be chosen.
     *
     * <p>Only {@code sun.misc.Signal} can do that, and JEP 260 exports it for this use. It is called by reflection, because the
     * compiler's warning about it cannot be suppressed.
     */
    static final class Signals {

        private Signals() {}

        /**
         * Runs an action whenever one of the signals comes, on a thread of its own.
         *
         * @throws IllegalStateException when this JVM has no such class
         */
        static void onEach(List<String> names, Runnable action) {
            try {
                Class<?> signal = Class.forName("sun.misc.Signal");
                Class<?> handler = Class.forName("sun.misc.SignalHandler");
                Object calling = Proxy.newProxyInstance(
                        Signals.class.getClassLoader(), new Class<?>[] {handler}, (proxy, method, arguments) -> {
                            action.run();
                            return null;
                        });
                for (String name : names) {
                    signal.getMethod("handle", signal, handler)
                            .invoke(null, signal.getConstructor(String.class).newInstance(name), calling);
                }
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("This Java cannot take signals: " + e, e);
            }
        }
    }
}
