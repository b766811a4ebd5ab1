package io.outboxcdc.cli.console;

import java.lang.reflect.Proxy;
import java.util.List;

/**
 * Handles signals without starting the JVM's shutdown, after which the exit code cannot be chosen.
 *
 * <p>Only {@code sun.misc.Signal} can do that, and JEP 260 exports it for this use. It is called by reflection, because the
 * compiler's warning about it cannot be suppressed.
 */
final class Signals {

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
