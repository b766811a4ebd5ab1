package io.outboxcdc.stack;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Starts the processes of one stack and ensures that none outlives this JVM, even after a SIGKILL. A watchdog shell
 * reads their ids from a pipe that only this JVM holds open. If the pipe closes without a {@code release} command, the
 * shell kills the processes and deletes the temporary folder.
 *
 * <p>Where {@code setsid} exists (Linux), each child runs in its own session. Ctrl-C then reaches only this JVM, which
 * stops the components in order. Thread-safe.
 */
final class Guardian implements AutoCloseable {

    /**
     * The watchdog reads the commands {@code watch SIGNAL PID}, {@code forget SIGNAL PID} and {@code release}. Its
     * arguments are the folder to delete, which may be empty, and PostgreSQL's data directory.
     */
    private static final String SCRIPT = """
            trap '' INT TERM HUP
            watched=' '
            while read -r order signal pid; do
              case $order in
                watch) watched="$watched$signal:$pid " ;;
                forget) case $watched in
                  *" $signal:$pid "*) watched="${watched%%" $signal:$pid "*} ${watched#*" $signal:$pid "}" ;;
                esac ;;
                release) exit 0 ;;
              esac
            done
            for one in $watched; do kill -s CONT "${one#*:}"; kill -s "${one%:*}" "${one#*:}"; done
            for wait in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29 30; do
              left=
              for one in $watched; do kill -s 0 "${one#*:}" && left=yes; done
              [ -z "$left" ] && break
              sleep 0.2
            done
            for one in $watched; do kill -s KILL "${one#*:}"; done
            if [ -f "$2/postmaster.pid" ]; then ipcrm -m $(sed -n '7s/^.* //p' "$2/postmaster.pid"); fi
            for wait in 1 2 3 4 5 6 7 8 9 10; do
              [ -n "$1" ] && ! rm -rf "$1" && sleep 0.5 || break
            done
            """;

    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(5);

    private final Process shell;
    private final Writer commands;
    private final List<String> sessionPrefix;
    private final Set<Process> alive = ConcurrentHashMap.newKeySet();
    private boolean closing;

    /**
     * Starts the watchdog shell.
     *
     * @param workFolder if temporary, it is deleted when this JVM is killed
     * @param postgresData PostgreSQL's data directory, which need not exist
     */
    Guardian(WorkFolder workFolder, Path postgresData) {
        sessionPrefix = onPath("setsid") ? List.of("setsid") : List.of();
        List<String> command = new ArrayList<>(sessionPrefix);
        command.addAll(List.of(
                "sh",
                "-c",
                SCRIPT,
                "guardian",
                workFolder.temporary() ? workFolder.path().toString() : "",
                postgresData.toString()));
        try {
            shell = SilentProcess.start(command);
        } catch (IOException e) {
            throw new StackException("No shell could be started: " + e.getMessage(), e);
        }
        commands = shell.outputWriter(StandardCharsets.US_ASCII);
    }

    /**
     * Starts a process and registers it with the watchdog.
     *
     * @param killSignal what the watchdog sends if this JVM dies: {@code KILL}, or {@code QUIT} for PostgreSQL, which
     *     then frees its shared memory
     * @throws StackException if the command cannot be run, or the stack is being stopped
     */
    synchronized Process launch(ProcessBuilder builder, String killSignal) {
        if (closing) {
            throw new StackException("The stack is being stopped.");
        }
        List<String> command = new ArrayList<>(sessionPrefix);
        command.addAll(builder.command());
        try {
            Process process = builder.command(command).start();
            alive.add(process);
            watch(process.pid(), killSignal);
            var _ = process.onExit().thenRun(() -> {
                alive.remove(process);
                forget(process.pid(), killSignal);
            });
            return process;
        } catch (IOException e) {
            throw new StackException("A process could not be started: " + e.getMessage(), e);
        }
    }

    /** Registers a process with the watchdog. A frozen grandchild needs this, because it cannot notice its parent's exit. */
    void watch(long pid, String killSignal) {
        send("watch " + killSignal + " " + pid);
    }

    /** Undoes {@link #watch}. */
    void forget(long pid, String killSignal) {
        send("forget " + killSignal + " " + pid);
    }

    /** Makes every later {@link #launch} fail. */
    synchronized void refuseLaunches() {
        closing = true;
    }

    /** Kills the remaining processes with their descendants, because the children of initdb would keep writing. */
    void killRemaining() {
        alive.forEach(process -> Descendants.killWith(process, KILL_TIMEOUT));
    }

    /** Kills the remaining processes and stops the watchdog. */
    @Override
    public void close() {
        refuseLaunches();
        killRemaining();
        send("release - -");
        shell.onExit().join();
    }

    private synchronized void send(String line) {
        try {
            commands.write(line + "\n");
            commands.flush();
        } catch (IOException e) {
            // The watchdog was killed. The stack still works, but nothing cleans up if this JVM is killed too.
            return;
        }
    }

    private static boolean onPath(String command) {
        String path = Optional.ofNullable(System.getenv("PATH")).orElse("");
        return Arrays.stream(path.split(":", -1))
                .anyMatch(folder -> !folder.isEmpty() && Files.isExecutable(Path.of(folder, command)));
    }
}
