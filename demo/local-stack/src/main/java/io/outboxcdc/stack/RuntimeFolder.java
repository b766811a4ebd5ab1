package io.outboxcdc.stack;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Locates the jars and files of the child processes, in a built checkout or an unpacked release archive. */
record RuntimeFolder(Path home) {

    /**
     * Checks that {@code home} has all the files that a stack needs.
     *
     * @throws StackException if something is missing
     */
    static RuntimeFolder in(Path home) {
        RuntimeFolder folder = new RuntimeFolder(home);
        List<Path> missing = Stream.of(folder.kafka(), folder.connect(), folder.plugins(), folder.workerProperties())
                .filter(Files::notExists)
                .toList();
        if (!missing.isEmpty()) {
            throw new StackException(("Not built: %s missing. Run 'mvn -DskipTests package' in %s, or name the "
                            + "project's root folder if that is another one.")
                    .formatted(missing.stream().map(Path::toString).collect(Collectors.joining(" and ")), home));
        }
        return folder;
    }

    /** The class path of a broker, whose Kafka version differs from the worker's. */
    Path kafka() {
        return home.resolve(isInstalled() ? "lib/kafka.classpath" : "demo/local-broker/target/kafka");
    }

    /** The class path of a worker, without its plugins. */
    Path connect() {
        return isInstalled() ? home.resolve("lib/connect.classpath") : runtime().resolve("connect");
    }

    String relayClassPath() {
        return isInstalled()
                ? JavaCommand.classPath(home.resolve("lib/polling-relay.classpath"))
                : home.resolve("polling-relay/target/polling-relay.jar").toString();
    }

    Path plugins() {
        return runtime().resolve("plugins");
    }

    Path postgres() {
        return runtime().resolve("postgres");
    }

    Path workerProperties() {
        return home.resolve("connector-configs/connect-worker.properties");
    }

    Path classArchives() {
        return runtime().resolve("class-archives");
    }

    /** The sorted jars of a class path, which is either a folder or a file that lists jars in its own folder. */
    static List<Path> jars(Path classPath) {
        try (Stream<Path> files = Files.isDirectory(classPath)
                ? Files.list(classPath)
                : Files.readAllLines(classPath).stream().map(classPath::resolveSibling)) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new StackException("A class path cannot be read: " + classPath, e);
        }
    }

    private Path runtime() {
        return home.resolve(isInstalled() ? "stack" : "demo/local-stack/target/runtime");
    }

    private boolean isInstalled() {
        return Files.exists(home.resolve("lib/kafka.classpath"));
    }
}
