package io.outboxcdc.stack;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;

/**
 * Class data sharing (CDS) archives for the broker and the worker, which save a third of their startup CPU time. They
 * are optional: the JVM ignores an archive that does not match its class path.
 *
 * @param folder specific to the Java version, because a JVM cannot read the archives of another
 * @see <a href="https://openjdk.org/jeps/350">JEP 350, dynamic CDS archives</a>
 */
record ClassArchives(Path folder) {

    private static final List<String> PARTS = List.of(KafkaBroker.ARCHIVE, ConnectWorker.ARCHIVE);

    static ClassArchives of(RuntimeFolder runtime) {
        return new ClassArchives(
                runtime.classArchives().resolve(Runtime.version().toString()));
    }

    /** The JVM options that load a component's archive; empty if it has none. */
    List<String> flagsToUse(String part) {
        Path file = file(part);
        return Files.exists(file)
                ? List.of("-XX:SharedArchiveFile=" + file, "-Xlog:cds=off", "-Xlog:cds+dynamic=off")
                : List.of();
    }

    /** The JVM options that write a component's archive at a clean exit. */
    List<String> flagsToRecord(String part) {
        return List.of("-XX:ArchiveClassesAtExit=" + file(part), "-Xlog:cds=off", "-Xlog:cds+dynamic=off");
    }

    /** Whether every component has an archive, and none is older than any of the jars. */
    boolean areUpToDate(List<Path> jars) throws IOException {
        FileTime newestJar = FileTime.fromMillis(0);
        for (Path jar : jars) {
            FileTime modified = Files.getLastModifiedTime(jar);
            newestJar = modified.compareTo(newestJar) > 0 ? modified : newestJar;
        }
        for (String part : PARTS) {
            if (Files.notExists(file(part))
                    || Files.getLastModifiedTime(file(part)).compareTo(newestJar) < 0) {
                return false;
            }
        }
        return true;
    }

    /** Deletes the archives, so that they can be recorded again. */
    void clear() throws IOException {
        Files.createDirectories(folder);
        for (String part : PARTS) {
            Files.deleteIfExists(file(part));
        }
    }

    boolean areComplete() {
        return PARTS.stream().map(this::file).allMatch(Files::exists);
    }

    private Path file(String part) {
        return folder.resolve(part + ".jsa");
    }
}
