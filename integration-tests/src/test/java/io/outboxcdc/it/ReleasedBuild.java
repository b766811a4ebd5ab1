package io.outboxcdc.it;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Release 0.1.0, built from git history, so that a test gets data that this release really stored. */
final class ReleasedBuild {

    private static final String COMMIT = "49f1ea1";

    private ReleasedBuild() {}

    /** A checkout with the plugin, the monitor and the relay built. */
    static Path home() throws IOException, InterruptedException {
        Path home = TestHome.path().resolve("integration-tests/target/released-" + COMMIT);
        Map<String, String> variables = Map.of(
                "COMMIT",
                COMMIT,
                "TARGET",
                home.toString(),
                "REPOSITORY",
                System.getProperty("maven.repository"),
                "MAVEN_OPTS",
                "-XX:TieredStopAtLevel=1");
        if (Files.notExists(home.resolve("built"))) {
            assumeTrue(
                    Shell.run("git cat-file -t $COMMIT || true", variables)
                            .strip()
                            .equals("commit"),
                    "Commit " + COMMIT + " is not in this checkout. Run: git fetch --unshallow");
            Shell.run("""
                    mkdir -p "$TARGET"
                    git archive $COMMIT | tar x -C "$TARGET"
                    cd "$TARGET"
                    unset MAVEN_PROJECTBASEDIR
                    mvn -B -q -Dmaven.repo.local="$REPOSITORY" -Dquick -Dmaven.test.skip \\
                        -pl monitoring,polling-relay -am package
                    touch built""", variables);
        }
        return home;
    }
}
