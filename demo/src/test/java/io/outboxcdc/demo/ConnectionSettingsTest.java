package io.outboxcdc.demo;

import io.outboxcdc.cli.Outboxctl;
import io.outboxcdc.cli.arguments.ConnectArgument;
import io.outboxcdc.cli.arguments.DatabaseArgument;
import io.outboxcdc.cli.arguments.KafkaArguments;
import io.outboxcdc.cli.console.Interruption;
import io.outboxcdc.cli.console.Invocation;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class ConnectionSettingsTest {
    private static final Map<String, String> EXPORTED = Map.of(
            "JDBC_URL",
            "jdbc:postgresql://env:1/d?user=u",
            "KAFKA_BOOTSTRAP_SERVERS",
            "env:2",
            "CONNECT_URL",
            "http://env:3");

    @TempDir
    private Path folder;

    @Command
    static final class Probe {
        @Option(names = "--config")
        @Nullable
        Path config;

        @Mixin
        DatabaseArgument database = new DatabaseArgument();

        @Mixin
        KafkaArguments kafka = new KafkaArguments();

        @Mixin
        ConnectArgument connect = new ConnectArgument();

        List<String> addresses() {
            return List.of(
                    database.address().url().servers().get(0).split(":", -1)[0],
                    kafka.client().getProperty("bootstrap.servers"),
                    connect.url().toString());
        }
    }

    @Test
    void flagsOverrideTheEnvironmentWhichOverridesTheFile() throws IOException {
        String file = file("jdbc.url=postgres://file/d\nkafka.bootstrap.servers=file:2\nconnect.url=file:443");

        assertThat(parse(
                                EXPORTED,
                                "--config",
                                file,
                                "--jdbc-url=postgres://flag/d",
                                "--bootstrap-servers=flag:2",
                                "--connect-url=flag:3")
                        .addresses())
                .containsExactly("flag", "flag:2", "http://flag:3");
        assertThat(parse(EXPORTED, "--config", file).addresses()).containsExactly("env", "env:2", "http://env:3");
        assertThat(parse(Map.of("OUTBOXCTL_CONFIG", file, "JDBC_URL", "")).addresses())
                .containsExactly("file", "file:2", "https://file:443");
    }

    @Test
    void libpqVariablesAreEnough() {
        Probe probe =
                parse(Map.of("PGHOST", "a,b", "PGPORT", "1,2", "PGDATABASE", "d", "PGUSER", "u", "PGPASSWORD", "p"));

        assertThat(probe.database.address().jdbcUrl())
                .isEqualTo("jdbc:postgresql://a:1,b:2/d?password=p&targetServerType=preferPrimary&user=u");
        assertThat(parse(Map.of("PGHOST", "/run/postgresql")).database.isGiven())
                .isFalse();
    }

    @Test
    void aByteOrderMarkDoesNotTurnOffTls() throws IOException {
        assertThat(parse(EXPORTED, "--kafka-config", file("\uFEFFsecurity.protocol=SSL\r\nbootstrap.servers=own:2"))
                        .kafka
                        .client())
                .containsEntry("security.protocol", "SSL")
                .containsEntry("bootstrap.servers", "own:2");
    }

    @Test
    void anErrorNamesTheSourceOfTheValue() throws IOException {
        assertThat(refusal(Map.of("JDBC_URL", "jdbc:mysql://db"), "maintain")).contains("JDBC_URL: ");
        assertThat(refusal(Map.of(), "maintain", "--config", file("jdbc.ur=x"))).contains("did you mean jdbc.url?");
        assertThat(refusal(Map.of(), "--config", file("jdbc.url=x"), "maintain"))
                .contains("jdbc.url in --config");
    }

    @ParameterizedTest
    @ValueSource(strings = {"demo", "up"})
    void theLocalPipelineIgnoresExportedAddresses(String command) {
        System.setProperty("outbox.home", "..");

        assertThat(refusal(EXPORTED, command, "--apply-sql")).contains("--apply-sql requires --jdbc-url");
    }

    private String file(String text) throws IOException {
        return Files.writeString(folder.resolve("settings.properties"), text).toString();
    }

    private static String refusal(Map<String, String> environment, String... arguments) {
        StringWriter output = new StringWriter();
        assertThat(Outboxctl.run(environment, new PrintWriter(output), new PrintWriter(output), arguments))
                .isEqualTo(2);
        return output.toString();
    }

    private static Probe parse(Map<String, String> environment, String... arguments) {
        Probe probe = new Probe();
        new CommandLine(probe, new Invocation(environment, new Interruption())).parseArgs(arguments);
        return probe;
    }
}
