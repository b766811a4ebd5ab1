package io.outboxcdc.service;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Command;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class LauncherTest {
    private final StringWriter output = new StringWriter();
    private final Map<String, String> entries = new HashMap<>();

    @Command(name = "sample")
    private final class Sample implements Program {
        @Override
        public List<Endpoint> endpoints() {
            return List.of(Endpoint.JDBC_URL);
        }

        @Override
        public int run(ConfigurationFile file) {
            Endpoint.JDBC_URL.applyTo(file, "url");
            entries.putAll(file.entries());
            if (entries.containsValue("crash")) {
                throw new NoClassDefFoundError("missing");
            }
            return 0;
        }
    }

    @Test
    void aFlagOverridesTheEnvironmentWhichOverridesTheFile(@TempDir Path folder) throws IOException {
        String file =
                Files.writeString(folder.resolve("a.properties"), "url=file").toString();
        Map<String, String> environment = Map.of("OUTBOX_JDBC_URL", "variable");

        assertThat(entriesOf(environment, file, "--jdbc-url", "flag")).containsEntry("url", "flag");
        assertThat(entriesOf(environment, "--jdbc-url=first", "--jdbc-url=a=b")).containsEntry("url", "a=b");
        assertThat(entriesOf(environment, file)).containsEntry("url", "variable");
        assertThat(entriesOf(environment, "")).containsEntry("url", "variable");
        assertThat(entriesOf(Map.of(), file)).containsEntry("url", "file");
    }

    @Test
    void textThatTheLocaleCouldNotDecodeIsRefusedWithoutBeingQuoted() {
        String damaged = "Gr\uFFFD\uFFFDe";
        for (Map<String, String> environment : List.of(Map.<String, String>of(), Map.of("PGPASSWORD", damaged))) {
            int exitCode = Launcher.commandLine(new Sample(), environment)
                    .setErr(new PrintWriter(output))
                    .execute("--jdbc-url", environment.isEmpty() ? damaged : "url");

            assertThat(exitCode).isEqualTo(2);
        }
        assertThat(output.toString())
                .contains("argument 2", "PGPASSWORD", "LC_ALL")
                .doesNotContain(damaged);
        assertThat(entriesOf(Map.of("PS1", damaged), "--jdbc-url", "url")).containsEntry("url", "url");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "one|two",
                "--jdbc-url",
                "file|--jdbc-url=",
                "--jdbc-url|--other=hush",
                "--jdbc-url|--jdbc-url=hush",
                "--jdbc_url=hush",
                "--jdbc_url hush",
                "-host=hush",
                "--connect-url=hush",
                "postgres://me:hush@db",
                "file|--webhook|https://hooks/hush",
                "file|host=db password=hush"
            })
    void invalidArgumentsAreRefusedWithoutTheirValues(String line) {
        assertThat(execute(Map.of(), line.split("\\|", -1))).as("%s", output).isEqualTo(2);
        assertThat(output.toString()).contains("sample --help").doesNotContain("hush");
    }

    @Test
    void aFailedStartExitsWithOne() {
        assertThat(execute(Map.of(), "absent.properties")).isOne();
        assertThat(output.toString()).contains("absent.properties").doesNotContain("Exception");

        assertThat(execute(Map.of(), "--jdbc-url=crash")).isOne();
        assertThat(output.toString()).contains("NoClassDefFoundError");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "-h", "--version", "-V"})
    void helpAndVersionNeedNoConfiguration(String flag) {
        assertThat(execute(Map.of(), flag)).isZero();
        assertThat(output.toString()).contains("sample ");
        assertThat(entries).isEmpty();
    }

    private Map<String, String> entriesOf(Map<String, String> environment, String... arguments) {
        entries.clear();
        assertThat(execute(environment, arguments)).as("%s", output).isZero();
        return entries;
    }

    private int execute(Map<String, String> environment, String... arguments) {
        return Launcher.commandLine(new Sample(), environment)
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(arguments);
    }
}
