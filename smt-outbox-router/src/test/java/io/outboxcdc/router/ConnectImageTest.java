package io.outboxcdc.router;

import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** What the Connect image makes of its environment, by the image's own scripts. */
class ConnectImageTest {

    private static final Path SCRIPTS = Path.of("src", "main", "docker");
    private static final Path DEFAULTS = Path.of("..", "connector-configs", "connect-worker.properties");
    private static final Path PAGE = Path.of("..", "docs", "how-to", "install.md");

    @TempDir
    private Path folder;

    private record Answer(int exitCode, String output) {}

    @Test
    void theWorkerDefaultsToTheShippedSettings() throws Exception {
        Properties expected = properties(Files.readString(DEFAULTS));
        expected.setProperty("bootstrap.servers", "kafka:9092");
        expected.setProperty("listeners", "http://:8083");

        assertThat(settings("BOOTSTRAP_SERVERS=kafka:9092 GROUP_ID=")).isEqualTo(expected);
    }

    @Test
    void anyWorkerSettingCanBeGiven() throws Exception {
        Properties settings =
                settings("CONNECT_CONFIG_PROVIDERS_FILE___2_PARAM_A__B=x REST_PORT=80 CONNECT_LISTENERS=https://:81");

        assertThat(settings)
                .containsEntry("config.providers.file-2.param.a_b", "x")
                .containsEntry("listeners", "https://:81");
    }

    @Test
    void aNamedVariableWinsOverTheGeneralOne() throws Exception {
        assertThat(settings("GROUP_ID=named CONNECT_GROUP_ID=general")).containsEntry("group.id", "named");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                " p@ss|word & \\1 #!=: ",
                "ü€😀",
                "required\n  username=\"a\"\n  password=\"b\";",
                "\t${env:X} `id`"
            })
    void aValueReachesTheWorkerAsItIs(String value) throws Exception {
        assertThat(settings("CONNECT_SASL_JAAS_CONFIG='" + value + "'")).containsEntry("sasl.jaas.config", value);
    }

    @Test
    void withoutBrokersTheWorkerDoesNotStartAndAllProblemsAreReported() throws Exception {
        Answer answer = run("ENABLE_OTEL=true", "entrypoint.sh", "start");

        assertThat(answer.exitCode).isEqualTo(1);
        assertThat(answer.output.lines())
                .satisfiesExactly(
                        line -> assertThat(line).contains("BOOTSTRAP_SERVERS is not set", "such as kafka:9092"),
                        line -> assertThat(line).contains("ENABLE_OTEL=true", "/opt/kafka/plugins"));
    }

    @Test
    void thePageNamesEachVariableWithItsSetting() throws IOException {
        assertThat(pairs(PAGE, "(?m)^\\| `([A-Z_]+)` \\| `([a-z.]+)` \\|"))
                .isEqualTo(pairs(SCRIPTS.resolve("worker-properties.sh"), "(?m)^  ([A-Z_]+)=([a-z.]+)$"));
    }

    @Test
    void theImageUsesTheTestedKafkaVersion() throws IOException {
        assertThat(Path.of("Dockerfile"))
                .content()
                .contains("ARG KAFKA_IMAGE=apache/kafka:" + AppInfoParser.getVersion() + "\n");
    }

    private Properties settings(String environment) throws Exception {
        Answer answer = run(environment, "worker-properties.sh", DEFAULTS.toString());
        assertThat(answer.exitCode).as(answer.output).isZero();
        return properties(answer.output);
    }

    /** By a script of its own, since the encoding in which Java passes an environment on depends on the machine. */
    private Answer run(String environment, String script, String argument) throws Exception {
        Path caller = Files.writeString(
                folder.resolve("caller.sh"),
                "export LC_ALL=C.UTF-8 %s%nexec bash %s %s%n"
                        .formatted(environment, SCRIPTS.resolve(script), argument));
        Process process = new ProcessBuilder("env", "-i", "PATH=" + System.getenv("PATH"), "bash", caller.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Answer(process.waitFor(), output);
    }

    private static Properties properties(String text) throws IOException {
        Properties properties = new Properties();
        // As Kafka reads them.
        properties.load(new java.io.ByteArrayInputStream(text.getBytes(UTF_8)));
        return properties;
    }

    private static Map<String, String> pairs(Path file, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(file))
                .results()
                .collect(Collectors.toMap(
                        (MatchResult pair) -> pair.group(1),
                        pair -> pair.group(2),
                        (one, other) -> other,
                        TreeMap::new));
    }
}
