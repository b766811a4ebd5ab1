package io.outboxcdc.stack;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Builds the command line of a broker or worker, which runs on the same Java runtime as this JVM.
 *
 * @param classPaths each component's class path, keyed by the name of its class archive
 * @param recording whether the JVM writes its class archive instead of loading it
 */
record JavaCommand(Map<String, Path> classPaths, ClassArchives archives, boolean recording) {

    /** Commas are escaped, because Log4j treats them as separators between configuration URLs. */
    private static final String LOG = String.valueOf(JavaCommand.class.getResource("child-log4j2.properties"))
            .replace(",", "%2C");

    /**
     * The command that runs {@code mainClass} with the class archive named {@code archive}. Temporary files go into
     * {@code folder}, because a killed JVM does not delete the native libraries that it unpacked. The jars are listed
     * at each call, so that a restart picks up an upgrade.
     */
    List<String> running(
            String mainClass, String archive, Path folder, String heap, List<String> flags, String... arguments) {
        List<String> command = plain(folder, heap, flags);
        command.addAll(recording ? archives.flagsToRecord(archive) : archives.flagsToUse(archive));
        command.addAll(List.of(
                "-Dlog4j2.configurationFile=" + LOG,
                "-cp",
                classPath(Objects.requireNonNull(classPaths.get(archive))),
                mainClass));
        command.addAll(List.of(arguments));
        return command;
    }

    /** The executable and the options that every child JVM gets. */
    static List<String> plain(Path folder, String heap, List<String> flags) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(flags);
        command.add("-Xmx" + heap);
        command.add("-XX:+ExitOnOutOfMemoryError");
        command.add("-Djava.awt.headless=true");
        command.add("-Djava.io.tmpdir=" + folder);
        return command;
    }

    static JavaCommand of(RuntimeFolder runtime, boolean recording) {
        Map<String, Path> classPaths =
                Map.of(KafkaBroker.ARCHIVE, runtime.kafka(), ConnectWorker.ARCHIVE, runtime.connect());
        return new JavaCommand(classPaths, ClassArchives.of(runtime), recording);
    }

    static String classPath(Path folder) {
        return RuntimeFolder.jars(folder).stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }
}
