package io.outboxcdc.stack;

import java.io.IOException;
import java.util.List;

/** Runs system programs whose output nobody reads. */
final class SilentProcess {

    private SilentProcess() {}

    static Process start(List<String> command) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** Returns the exit code. An interrupt does not end the wait. */
    static int run(List<String> command) throws IOException {
        return start(command).onExit().join().exitValue();
    }
}
