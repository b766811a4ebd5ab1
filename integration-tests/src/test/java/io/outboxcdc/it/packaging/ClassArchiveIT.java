package io.outboxcdc.it.packaging;

import io.outboxcdc.it.fixture.Shell;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** When each launcher records and uses the class archive of {@code outboxctl}. A script stands in for Java. */
@ParameterizedClass
@CsvSource({"outboxctl, cli/target", "dist/src/main/bin/launcher, lib"})
class ClassArchiveIT {

    private static final String JAVA = """
            #!/bin/sh
            if [ "$1" = -fullversion ]; then echo "openjdk full version \\"${VERSION:-25.0.1}\\""; exit; fi
            for option; do
              case $option in
                -XX:ArchiveClassesAtExit=*) dd if=/dev/zero of="${option#*=}" bs=1024 count="${KB:-6000}" 2>/dev/null; echo records; exit ;;
                -XX:SharedArchiveFile=*) echo uses; exit ;;
              esac
            done
            echo none
            """;

    private final String launcher;
    private final String jars;

    @TempDir
    private Path folder;

    ClassArchiveIT(String launcher, String jars) {
        this.launcher = launcher;
        this.jars = jars;
    }

    @BeforeEach
    void install() throws Exception {
        Path home = Files.createDirectories(folder.resolve("my tools/bin")).getParent();
        Files.writeString(home.resolve("bin/java"), JAVA);
        Files.writeString(home.resolve("bin/df"), "#!/bin/sh\necho; echo disk 0 0 ${FREE_KB:-2000000}\n");
        Shell.run("cp " + launcher + " \"$TARGET/outboxctl\"", Map.of("TARGET", home.toString()));
        run("""
                umask 022
                chmod +x outboxctl bin/*
                mkdir -p lib cli/target/lib monitoring/target
                # The checkout's launcher looks for changed sources.
                for module in outbox-sql service smt-outbox-router outbox-client pipeline health delivery polling-relay \\
                  operations monitoring cli demo demo/local-stack; do mkdir -p $module/{pom.xml,src/main}; done
                mkdir pom.xml .mvn sql
                touch lib/outboxctl.classpath cli/target/lib/outbox-demo-1.jar monitoring/target/slot-monitor.jar
                touch cli/target/built""");
    }

    @Test
    void statusOrDoctorRecordsAnArchiveForAllCommands() throws Exception {
        assertThat(run("./outboxctl list; ./outboxctl status; ./outboxctl list; ./outboxctl doctor"))
                .isEqualTo("none records uses uses");
    }

    @Test
    void anotherJavaReplacesTheArchive() throws Exception {
        assertThat(run("./outboxctl doctor; export VERSION=25.0.2; ./outboxctl list; ./outboxctl doctor"))
                .isEqualTo("records none records");
        assertThat(run("ls " + jars)).containsOnlyOnce(".jsa");
    }

    @Test
    void theSmallArchiveOfAUsageErrorIsReplaced() throws Exception {
        assertThat(run("KB=3000 ./outboxctl status; ./outboxctl list; ./outboxctl status"))
                .isEqualTo("records none records");
    }

    @Test
    void nothingIsRecordedWithoutRoomForIt() throws Exception {
        assertThat(run("FREE_KB=500000 ./outboxctl status; ulimit -f 1000; ./outboxctl status"))
                .isEqualTo("none none");
        assertThat(run("ls " + jars)).doesNotContain("trial", ".jsa");
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS", "OUTBOX_CLASSPATH"})
    void aRunWithTheUsersOptionsOrJarsHasNoArchive(String variable) throws Exception {
        assertThat(run("%1$s=x ./outboxctl status; ./outboxctl status; %1$s=x ./outboxctl status".formatted(variable)))
                .isEqualTo("none records none");
    }

    @ParameterizedTest
    @ValueSource(strings = {"g+w", "o+w"})
    void anArchiveThatOthersCouldReplaceIsNotUsed(String mode) throws Exception {
        assertThat(run("./outboxctl status; chmod " + mode + " " + jars + "; ./outboxctl status"))
                .isEqualTo("records none");
    }

    /** Returns the lines of the output as words. */
    private String run(String commands) throws Exception {
        String script = """
                cd "$JAVA_HOME"
                PATH=$PWD/bin:$PATH
                unset HOME JAVA_OPTS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS OUTBOX_CLASSPATH
                """;
        Map<String, String> variables =
                Map.of("JAVA_HOME", folder.resolve("my tools").toString());
        return Shell.run(script + commands, variables).strip().replace('\n', ' ');
    }
}
