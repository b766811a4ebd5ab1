package io.outboxcdc.it;

import java.util.List;
import java.util.Collections;
import java.util.EnumSet;

import org.apache.commons.io.FileUtils;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;

/** A release, built from git history, so that a test gets data that this release really stored. */
public enum ReleasedBuild {
    V0_1_0("49f1ea1", "monitoring,polling-relay"),
    V0_2_0("baea5e3", "cli,polling-relay"),
    V0_3_0("ffb5f338", "dev/cli,polling-relay"),
    V0_4_0("270e62cf", "dev/cli,polling-relay"),
    V0_5_0("5f797192", "dev/cli,polling-relay");

    private final String commit;
    private final String modules;

    ReleasedBuild(String commit, String modules) {
        this.commit = commit;
        this.modules = modules;
    }

    /** The oldest and the newest release from {@code oldest} on, and with {@code -Pfull} those between them. */
    public static List<ReleasedBuild> selectedFrom(ReleasedBuild oldest) {
        ReleasedBuild newest = Collections.max(EnumSet.allOf(ReleasedBuild.class));
        return List.copyOf(Boolean.getBoolean("it.all.releases") ? EnumSet.range(oldest, newest) : EnumSet.of(oldest, newest));
    }

    /** A built checkout. A release never changes, so {@code OUTBOX_RELEASES} may name a folder that outlives this build. */
    public Path home() throws IOException, InterruptedException {
        Path releases = Files.createDirectories(
                TestHome.path().resolve(System.getenv().getOrDefault("OUTBOX_RELEASES", "integration-tests/target")));
        Path home = releases.resolve("released-" + commit);
        // Another test JVM may be building it.
        try (FileChannel file = FileChannel.open(
                        releases.resolve(commit + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock unused = file.lock()) {
            if (Files.notExists(home.resolve("built"))) {
                build(home);
            }
        }
        return home;
    }

    /** Replaces the contents of a plugin path with the plugin of a built checkout, released or current. */
    static void installPlugin(Path home, Path plugins) throws IOException, InterruptedException {
        FileUtils.cleanDirectory(plugins.toFile());
        Shell.run(
                "tar xzf \"$BUILD\"/smt-outbox-router/target/smt-outbox-router-0.1.0-SNAPSHOT-plugin.tar.gz -C \"$PLUGINS\"",
                Map.of("BUILD", home.toString(), "PLUGINS", plugins.toString()));
    }

    /** The router's jar in a built checkout, released or current. */
    public static Path routerJar(Path home) {
        return home.resolve("smt-outbox-router/target/smt-outbox-router-0.1.0-SNAPSHOT.jar");
    }

    private void build(Path home) throws IOException, InterruptedException {
        Map<String, String> variables = Map.of(
                "COMMIT",
                commit,
                "MODULES",
                modules,
                "TARGET",
                home.toString(),
                "REPOSITORY",
                System.getProperty("maven.repository"),
                "MAVEN_OPTS",
                "-XX:TieredStopAtLevel=1");
        Prerequisite.require(
                Shell.run("git cat-file -t $COMMIT || true", variables).strip().equals("commit"),
                "Commit " + commit + " is not in this checkout. Run: git fetch --unshallow");
        FileUtils.deleteDirectory(home.toFile());
        Shell.run("""
                mkdir -p "$TARGET"
                git archive $COMMIT | tar xm -C "$TARGET"
                cd "$TARGET"
                unset MAVEN_PROJECTBASEDIR
                mvn -B -q -Dmaven.repo.local="$REPOSITORY" -Dquick -Dmaven.test.skip -Dlibrary.skip -Dexec.skip -pl $MODULES -am package
                touch built""", variables);
    }
}
