package io.outboxcdc.stack;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads a process's state code from {@code /proc/PID/stat}; see proc(5). Linux only. */
final class ProcessState {

    static final char STOPPED = 'T';
    static final char ZOMBIE = 'Z';

    private ProcessState() {}

    /** The state code; empty if the process has exited, or the system is not Linux. */
    static Optional<Character> of(long pid) {
        try {
            String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
            // The second field is the program's name in parentheses, which may hold any character.
            return Optional.of(stat.charAt(stat.lastIndexOf(')') + 2));
        } catch (IOException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }
}
