package io.outboxcdc.monitor;

import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.config.ConfigurationReader;
import io.outboxcdc.monitor.config.OptionFlags;
import io.outboxcdc.service.ConfigurationException;
import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.service.Endpoint;
import io.outboxcdc.service.Launcher;
import io.outboxcdc.service.Program;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class CommandLineTest {
    private static final String URL = "--jdbc-url=postgresql://dba@db/shop";
    private static final String HOOK = "http://hooks/hush";

    private final Path file;

    CommandLineTest(@TempDir Path folder) {
        file = folder.resolve("my monitor.properties");
    }

    @Test
    void flagsAloneSetTheDiskThePortAndTheWebhook() throws ConfigurationException {
        Map<String, String> options =
                Map.of("database.main.wal.volume", "1536MB", "http.port", "9090", "alert.webhook.url", HOOK);
        ConfigurationFile same = ConfigurationFile.of("f", options, Map.of("JDBC_URL", "postgresql://dba@db/shop"));

        Configuration configuration = read(URL, "--wal-volume", "1.5GB", "--port=9090", "--webhook-url", HOOK);

        assertThat(configuration).isEqualTo(ConfigurationReader.read(same, Set.of()));
        assertThat(configuration.secrets()).contains(HOOK);
    }

    @Test
    void flagsOverrideTheFileAndItsUnsetVariables() throws Exception {
        write("databases=shop", "database.shop.wal.volume=2GB", "http.port=2");
        Configuration expected = read(URL, file.toString());
        write("databases=shop", "database.shop.wal.volume=1GB", "http.port=${env:UNSET}");

        assertThat(read(URL, "--wal-volume=2GB", file.toString(), "--port", "2"))
                .isEqualTo(expected);
    }

    @Test
    void oneVolumeIsAmbiguousWithTwoDatabases() throws IOException {
        write("databases=a,b");

        assertThatThrownBy(() -> read(file.toString(), "--wal-volume=2GB")).hasMessageContaining("--wal-volume");
    }

    @ParameterizedTest
    @CsvSource({
        "--port=70000, --port",
        "--port, --port",
        "--wal-volume=100, --wal-volume",
        "--wal-volume=0GB, --wal-volume",
        "--wal_volume=1GB, --wal-volume",
        "--webhook-url=ftp://hooks/hush, --webhook-url",
        "--webhook-url=http://me:hush@hooks, --webhook-url",
        "--output=yaml, --output",
        "--once=false, --once",
        "--webhook_url=http://hooks/hush, --webhook-url",
        "--port --webhook-url=http://hooks/hush, --port",
        "--json, --once",
        "--output=json, --once",
        "--test-alert --once, --test-alert",
        "--test-alert --check, --test-alert"
    })
    void anInvalidArgumentNamesItsFlagAndNoSecret(String arguments, String flag) {
        StringWriter err = new StringWriter();

        int exitCode = Launcher.commandLine(new Main(), Map.of())
                .setErr(new PrintWriter(err))
                .execute((URL + " " + arguments).split(" "));

        assertThat(exitCode).isEqualTo(2);
        assertThat(err.toString()).contains(flag).doesNotContain("hush");
    }

    @Test
    void theImagesLauncherPassesAllArgumentsAndDefaultsToItsFile() throws Exception {
        assertThat(launch(0, "--check", "--port", "9090", URL)).contains("valid");
        assertThat(launch(1, "--check")).contains(file.toString());

        write("http.prot=1");

        assertThat(launch(1, "--check", URL)).contains("http.prot");
    }

    @ParameterizedTest
    @ValueSource(strings = {"slot-monitor", "outboxctl"})
    void javaOptsOverridesTheJvmFlagsOfTheImagesLaunchers(String launcher) throws Exception {
        String flags = launch(launcher, "-XX:+UseG1GC -Xmx64m -XX:+PrintCommandLineFlags -version", 0);

        assertThat(flags).contains("-XX:+UseG1GC", "-XX:MaxHeapSize=67108864");
    }

    private String launch(int exitCode, String... arguments) throws Exception {
        return launch("slot-monitor", "", exitCode, arguments);
    }

    private String launch(String launcher, String javaOpts, int exitCode, String... arguments) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("sh", "src/main/docker/" + launcher).redirectErrorStream(true);
        builder.command().addAll(List.of(arguments));
        builder.environment().put("JAVA_OPTS", javaOpts);
        builder.environment().put("PATH", System.getProperty("java.home") + "/bin");
        builder.environment().put("MONITOR_PROPERTIES", file.toString());
        builder.environment().put("OUTBOX_CLASSPATH", System.getProperty("java.class.path"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }

    private void write(String... lines) throws IOException {
        Files.write(file, List.of(lines));
    }

    private static Configuration read(String... arguments) throws ConfigurationException {
        Recorder recorder = new Recorder();
        assertThat(Launcher.commandLine(recorder, Map.of()).execute(arguments)).isZero();
        return ConfigurationReader.read(recorder.files.get(0), Set.of());
    }

    /** Keeps the configuration with which the monitor would start. */
    @Command
    private static final class Recorder implements Program {
        @Mixin
        private final OptionFlags options = new OptionFlags();

        private final List<ConfigurationFile> files = new ArrayList<>();

        @Override
        public List<Endpoint> endpoints() {
            return new Main().endpoints();
        }

        @Override
        public int run(ConfigurationFile file) {
            options.apply(file);
            files.add(file);
            return 0;
        }
    }
}
