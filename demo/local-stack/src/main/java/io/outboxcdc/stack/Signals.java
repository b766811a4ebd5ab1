package io.outboxcdc.stack;

import io.outboxcdc.pipeline.Poll;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Signals that Java cannot send by itself. */
final class Signals {

    private static final Duration POLL = Duration.ofMillis(5);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private Signals() {}

    /** Sends SIGSTOP, and waits until all the processes are suspended. */
    static void freeze(Collection<Long> pids) {
        send("STOP", pids);
        Poll.until(() -> pids.stream().allMatch(Signals::isStopped), STOP_TIMEOUT, POLL);
    }

    private static boolean isStopped(long pid) {
        // A child that has just ended stays a zombie while its parent is stopped.
        return ProcessState.of(pid)
                .map(state -> state == ProcessState.STOPPED || state == ProcessState.ZOMBIE)
                .orElse(true);
    }

    /** Sends a signal, such as {@code STOP}, before it returns. Ignores processes that have exited. */
    static void send(String signal, Collection<Long> pids) {
        if (pids.isEmpty()) {
            return;
        }
        // Use the shell's built-in kill, because a minimal container has no /bin/kill.
        List<String> command =
                new ArrayList<>(List.of("sh", "-c", "for pid; do kill -s \"$0\" \"$pid\"; done; exit 0", signal));
        pids.forEach(pid -> command.add(pid.toString()));
        try {
            SilentProcess.run(command);
        } catch (IOException e) {
            throw new StackException("SIG" + signal + " could not be sent: " + e.getMessage(), e);
        }
    }
}
