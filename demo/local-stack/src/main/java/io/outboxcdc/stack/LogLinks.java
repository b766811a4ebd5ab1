package io.outboxcdc.stack;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

/** Lets a test run read the logs of a failed test after their folder is deleted. The module {@code test-evidence} reads them. */
public final class LogLinks {

    /** Names a folder that gets a hard link to each log. Only tests set it. */
    private static final String FOLDER = "outbox.log.links";

    private LogLinks() {}

    /** Appends a process's output to a log. */
    public static Redirect appendTo(Path log) {
        String links = System.getProperty(FOLDER);
        if (links != null) {
            link(log.toAbsolutePath(), Path.of(links));
        }
        return Redirect.appendTo(log.toFile());
    }

    private static void link(Path log, Path links) {
        try {
            Files.write(log, new byte[0], CREATE, APPEND);
            Files.createLink(
                    links.resolve(Objects.requireNonNull(log.getParent()).getFileName() + "-" + log.getFileName()),
                    log);
        } catch (IOException e) {
            // A restarted process has its link already. A log on another file system cannot have one.
            return;
        }
    }
}
