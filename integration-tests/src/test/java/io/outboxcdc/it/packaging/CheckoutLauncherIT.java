package io.outboxcdc.it.packaging;

import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestHome;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code ./slot-monitor} and {@code ./outboxctl} share one script, and one build. */
class CheckoutLauncherIT {

    private static final String JAVA = """
            if [ "$1" = -fullversion ]; then echo 'openjdk full version "25.0.1"'; else echo "java $*"; fi
            """;
    private static final String MAVEN = """
            echo built >> builds
            sleep 1
            mkdir -p cli/target/lib monitoring/target
            touch cli/target/lib/outbox-demo-1.jar monitoring/target/slot-monitor.jar cli/target/built
            """;

    @TempDir
    private Path folder;

    @Test
    void aLinkOfAnyNameStartsTheMonitorWithTheUsersCollector() throws Exception {
        Path alias = Files.createSymbolicLink(
                folder.resolve("alias"), TestHome.path().resolve("slot-monitor"));

        String output = Shell.run(
                "\"$ALIAS\" --version", Map.of("ALIAS", alias.toString(), "JAVA_OPTS", "-XX:+UseG1GC -Xmx64m"));

        assertThat(output).contains("slot-monitor " + TestHome.projectVersion());
    }

    @Test
    @RequiresProgram("flock")
    void programsThatStartTogetherBuildOnceUntilASourceChanges() throws Exception {
        script("javac", "");
        script("java", JAVA);
        script("mvn", MAVEN);
        Shell.run("cp -P outboxctl slot-monitor \"$CHECKOUT\"", Map.of("CHECKOUT", folder.toString()));

        assertThat(inCheckout("./slot-monitor --once & ./outboxctl status; wait $!"))
                .contains("io.outboxcdc.monitor.Main --once", "io.outboxcdc.cli.Outboxctl status");
        assertThat(folder.resolve("builds")).hasContent("built");

        inCheckout("touch -t 200001010000 cli/target/built; touch monitoring/pom.xml; ./slot-monitor; ./outboxctl");
        assertThat(folder.resolve("builds")).hasContent("built\nbuilt");
    }

    private String inCheckout(String commands) throws Exception {
        return Shell.run("cd \"$JAVA_HOME\"; PATH=$PWD/bin:$PATH; " + commands, Map.of("JAVA_HOME", folder.toString()));
    }

    private void script(String name, String body) throws IOException {
        Path file = Files.createDirectories(folder.resolve("bin")).resolve(name);
        Files.writeString(file, "#!/bin/sh\n" + body);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
