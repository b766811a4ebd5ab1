package io.outboxcdc.stack;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Frees the shared memory of a killed PostgreSQL server. It otherwise stays until the next start in that data directory. */
public final class SharedMemory {

    /** The seventh line of postmaster.pid holds key and id of the System V segment. */
    private static final int LINE = 6;

    private static final Pattern SPACE = Pattern.compile(" +");

    private SharedMemory() {}

    /** Removes the segment of the server in this data directory. Call it only after the server's final exit. */
    public static void free(Path dataFolder) {
        try {
            Path file = dataFolder.resolve("postmaster.pid");
            if (Files.notExists(file)) {
                return;
            }
            List<String> lines = Files.readAllLines(file);
            if (lines.size() > LINE) {
                List<String> keyAndId =
                        SPACE.splitAsStream(lines.get(LINE).strip()).toList();
                SilentProcess.run(List.of("ipcrm", "-m", keyAndId.getLast()));
            }
        } catch (IOException e) {
            // Without ipcrm, a segment of 56 bytes leaks, which is harmless.
            return;
        }
    }
}
