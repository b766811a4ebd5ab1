package io.outboxcdc.cli.deploy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.cli.Outboxctl;
import io.outboxcdc.pipeline.connect.file.ConnectorFile;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;

/** What needs no Kafka Connect: a file can be looked at wherever it is kept. */
class DeployCommandTest {

    private static final Path SHIPPED = Path.of("..", "connector-configs", "outbox-connector.json");

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path folder;

    @Test
    void aFileAloneIsInOrderRefusedOrAccepted() throws IOException {
        assertThat(deploy(SHIPPED, "--dry-run")).isZero();
        assertThat(out.toString()).contains("only the file was checked");

        Path tolerant = Files.writeString(
                folder.resolve("tolerant.json"),
                Files.readString(SHIPPED).replace("\"config\": {", "\"config\": {\"errors.tolerance\": \"all\","));
        assertThat(deploy(tolerant, "--dry-run")).isEqualTo(1);
        assertThat(err.toString()).contains("[errors.tolerance] errors.tolerance=all: rows that fail are dropped");

        assertThat(deploy(tolerant, "--dry-run", "--accept", "errors.tolerance"))
                .isZero();
        assertThat(out.toString()).contains("note  [errors.tolerance]");
    }

    @Test
    void valuesThatTheRouterWouldRefuseAreRefusedWithoutAWorkerToo() {
        assertThat(deploy(SHIPPED, "--dry-run", "--set=transforms.outbox.on.invalid.event=skip"))
                .isEqualTo(1);

        assertThat(err.toString())
                .contains("[transforms.outbox] the router refuses its options", "on.invalid.event", "skip");
    }

    @Test
    void wrongArgumentsAreDistinguishedFromRefusals() {
        assertThat(deploy(folder.resolve("nothing.json"), "--dry-run")).isEqualTo(2);
        assertThat(deploy(SHIPPED)).isEqualTo(2);
        assertThat(err.toString()).contains("cannot be read", "--connect-url is missing");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,30", "UTF-16LE,30s", "UTF-16BE,PT1M"})
    void filesFromWindowsAndAnyDurationAreAccepted(String charset, String wait) throws IOException {
        Path file = Files.write(
                folder.resolve("saved.json"),
                ("\uFEFF" + Files.readString(SHIPPED)).getBytes(Charset.forName(charset)));

        assertThat(deploy(file, "--dry-run", "--wait", wait)).as("%s", err).isZero();
    }

    @Test
    void aStrimziResourceIsCheckedButLeftToItsOperator() {
        Path resource = SHIPPED.resolveSibling("strimzi/connectors/outbox-connector.yml");

        assertThat(deploy(resource, "--dry-run")).as("%s", err).isZero();
        assertThat(deploy(resource)).isOne();
        assertThat(err.toString()).contains("kubectl apply");
    }

    @ParameterizedTest
    @CsvSource({"db.example,,1", "db.example,verify-full,0", "db.example,disable,0", "localhost,,0", "127.0.0.1,,0"})
    void aRemoteHostNeedsAnSslMode(String host, @Nullable String mode, int exitCode) throws IOException {
        Path file = shippedWith(
                mode == null
                        ? Map.of("database.hostname", host)
                        : Map.of("database.hostname", host, "database.sslmode", mode));

        assertThat(deploy(file, "--dry-run")).as("%s", err).isEqualTo(exitCode);
        assertThat(err.toString().contains("[database.sslmode]")).isEqualTo(exitCode == 1);
    }

    @ParameterizedTest
    @CsvSource({"1,15000000", "20000,1"})
    void anImplausiblyLargeFileIsRefusedInOneLine(int settings, int length) throws IOException {
        Map<String, String> more = new HashMap<>();
        IntStream.range(0, settings).forEach(n -> more.put("s" + n, "x".repeat(length)));

        assertThat(deploy(shippedWith(more), "--dry-run")).isOne();
        assertThat(err.toString().lines().count()).isOne();
        assertThat(err.toString()).contains("the limit is");
    }

    private Path shippedWith(Map<String, String> more) throws IOException {
        Map<String, String> settings =
                new HashMap<>(ConnectorFile.parse(Files.readString(SHIPPED)).settings());
        settings.remove("database.sslmode");
        settings.putAll(more);
        return Files.writeString(folder.resolve("changed.json"), new ObjectMapper().writeValueAsString(settings));
    }

    private int deploy(Path file, String... more) {
        String[] arguments = new String[more.length + 2];
        arguments[0] = "deploy";
        arguments[1] = file.toString();
        System.arraycopy(more, 0, arguments, 2, more.length);
        return Outboxctl.run(Map.of(), new PrintWriter(out), new PrintWriter(err), arguments);
    }
}
