package io.outboxcdc.demo.up;

import io.outboxcdc.stack.StackException;
import io.outboxcdc.stack.StackProcess;

import java.io.PrintWriter;
import java.util.Map;

/**
 * Restarts the components of a local pipeline that have exited, as a service manager would. Not thread-safe.
 *
 * @param parts in dependency order, by the name under which their process ids are printed
 */
record ComponentSupervisor(Map<String, StackProcess> parts, PrintWriter out, PrintWriter err) {

    /**
     * Restarts exited components, unless interrupted. One whose dependency has also exited is retried by the next call.
     *
     * @throws StackException if a component fails to start although its dependencies run, or its start is interrupted
     */
    void look() {
        parts.forEach(this::startAgainIfEnded);
    }

    private void startAgainIfEnded(String name, StackProcess part) {
        if (part.isAlive() || Thread.currentThread().isInterrupted()) {
            return;
        }
        err.println(part.name() + ", process " + part.pid() + ", has exited. Restarting it.");
        try {
            part.start();
        } catch (StackException e) {
            if (Thread.currentThread().isInterrupted() || allBeforeRun(part)) {
                throw e;
            }
            // The process may still be waiting for its dependency. Kill it, so that the next attempt prints the id of
            // a new one.
            part.kill();
            err.println(part.name() + " failed to start because a component it depends on has also exited.");
            return;
        }
        out.println(name + "=" + part.pid());
    }

    @SuppressWarnings("ReferenceEquality") // Each part has one instance.
    private boolean allBeforeRun(StackProcess part) {
        return parts.values().stream().takeWhile(before -> before != part).allMatch(StackProcess::isAlive);
    }
}
