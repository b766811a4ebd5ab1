package io.outboxcdc.stack;

import io.outboxcdc.pipeline.Poll;

import java.time.Duration;
import java.util.List;

/** A snapshot of a process's descendants, such as PostgreSQL's backends. */
record Descendants(List<ProcessHandle> handles) {

    private static final Duration POLL = Duration.ofMillis(10);

    static Descendants of(Process process) {
        return new Descendants(process.descendants().toList());
    }

    /** Sends SIGKILL to a child process and its descendants. Returns whether all of them exited in time. */
    static boolean killWith(Process process, Duration atMost) {
        // Freeze the process, so that it cannot start another child after its children are listed.
        Signals.freeze(List.of(process.pid()));
        Descendants children = of(process);
        process.destroyForcibly();
        children.handles.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
        return children.awaitEnd(atMost);
    }

    List<Long> pids() {
        return handles.stream().map(ProcessHandle::pid).toList();
    }

    /**
     * Waits until all descendants have exited, and returns false on timeout. It polls, because
     * {@link ProcessHandle#onExit()} checks processes other than direct children only every few seconds.
     */
    boolean awaitEnd(Duration atMost) {
        return Poll.until(() -> handles.stream().allMatch(Descendants::isGone), atMost, POLL);
    }

    /** A zombie counts as exited, because it remains forever in a container whose PID 1 does not reap orphans. */
    private static boolean isGone(ProcessHandle handle) {
        return !handle.isAlive()
                || ProcessState.of(handle.pid())
                        .filter(state -> state == ProcessState.ZOMBIE)
                        .isPresent();
    }
}
