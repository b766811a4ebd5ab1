package io.outboxcdc.it;

import io.outboxcdc.it.faults.WorkerInstallation;
import io.outboxcdc.it.faults.WorkerInstallation.Software;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Other releases of Connect and Debezium. Maven fetches each when a test first needs it, so that no other build does. */
final class Releases {

    /** Stands for the version that this project builds with. */
    static final String CURRENT = "current";

    private Releases() {}

    static void install(WorkerInstallation worker, String connect, String debezium)
            throws IOException, InterruptedException {
        if (connect.equals(CURRENT)) {
            worker.installCurrent(Software.CONNECT);
        } else {
            worker.install(
                    Software.CONNECT, fetch("connect-" + connect, "copy-dependencies", "connect.version=" + connect));
        }
        if (debezium.equals(CURRENT)) {
            worker.installCurrent(Software.DEBEZIUM);
        } else {
            String artifact = "artifact=io.debezium:debezium-connector-postgres:" + debezium + ":tar.gz:plugin";
            worker.install(
                    Software.DEBEZIUM,
                    fetch("debezium-" + debezium, "unpack", artifact) + "/debezium-connector-postgres");
        }
    }

    static String fetch(String name, String goal, String... properties) throws IOException, InterruptedException {
        Path releases = Files.createDirectories(TestHome.path().resolve("integration-tests/target/releases"));
        Path folder = releases.resolve(name);
        if (Files.notExists(folder)) {
            Path partial = Files.createTempDirectory(releases, name);
            Path log = partial.resolve("maven.log");
            ProcessBuilder command = new ProcessBuilder(
                            "mvn",
                            "-B",
                            "-q",
                            "dependency:" + goal,
                            "-DoutputDirectory=" + partial,
                            "-Dmaven.repo.local=" + System.getProperty("maven.repository"))
                    .directory(TestHome.path()
                            .resolve("integration-tests/releases")
                            .toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile());
            for (String property : properties) {
                command.command().add("-D" + property);
            }
            Process maven = command.start();
            if (!maven.waitFor(10, TimeUnit.MINUTES) || maven.exitValue() != 0) {
                maven.destroy();
                throw new IOException("Cannot fetch " + name + ":\n" + Files.readString(log));
            }
            // Another test JVM may have fetched it in the meantime.
            if (Files.notExists(folder)) {
                Files.move(partial, folder);
            }
        }
        return folder.toString();
    }
}
