package io.outboxcdc.evidence;

import org.jspecify.annotations.Nullable;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The logs of the processes that this JVM's tests start. The fixtures put a hard link to each log into one folder, which
 * keeps it readable after a test has deleted its stack. The system property {@value #FOLDER} names that folder.
 */
final class ServerLogs {

    private static final String FOLDER = "outbox.log.links";
    private static final int END_BYTES = 64 * 1024;
    private static final int END_LINES = 25;

    private static @Nullable ServerLogs ofThisJvm;

    private final Path links;
    private final Map<Path, Long> earlierBytes = new HashMap<>();

    private ServerLogs(Path links) {
        this.links = links;
    }

    static synchronized ServerLogs ofThisJvm() {
        if (ofThisJvm == null) {
            try {
                ofThisJvm = new ServerLogs(Files.createTempDirectory("outbox-test-logs-"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            System.setProperty(FOLDER, ofThisJvm.links.toString());
            Runtime.getRuntime().addShutdownHook(new Thread(ofThisJvm::delete));
        }
        return ofThisJvm;
    }

    /** Drops the logs of stacks that have ended, and skips what a shared stack has logged so far. */
    synchronized void forgetEarlierLines() {
        earlierBytes.clear();
        try {
            for (Path log : logs()) {
                if ((int) Files.getAttribute(log, "unix:nlink") == 1) {
                    Files.delete(log);
                } else {
                    earlierBytes.put(log, Files.size(log));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the copies. A log without new lines is left out. */
    synchronized List<Path> copyTo(Path folder) {
        List<Path> copies = new ArrayList<>();
        for (Path log : logs()) {
            long earlier = earlierBytes.getOrDefault(log, 0L);
            try (InputStream lines = Files.newInputStream(log)) {
                if (Files.size(log) > earlier) {
                    Path copy = Files.createDirectories(folder).resolve(log.getFileName());
                    lines.skipNBytes(earlier);
                    Files.copy(lines, copy, StandardCopyOption.REPLACE_EXISTING);
                    copies.add(copy);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return copies;
    }

    /** The last lines, indented, and without the frames of stack traces. */
    static String end(Path log) {
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
            byte[] bytes = new byte[(int) Math.min(END_BYTES, file.length())];
            file.seek(file.length() - bytes.length);
            file.readFully(bytes);
            List<String> lines = new String(bytes, UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("\tat "))
                    .toList();
            return String.join("\n", lines.subList(Math.max(0, lines.size() - END_LINES), lines.size()))
                    .indent(2);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Path> logs() {
        return Stream.of(Objects.requireNonNullElse(links.toFile().listFiles(), new File[0]))
                .map(File::toPath)
                .sorted()
                .toList();
    }

    private synchronized void delete() {
        logs().forEach(log -> log.toFile().delete());
        links.toFile().delete();
    }
}
