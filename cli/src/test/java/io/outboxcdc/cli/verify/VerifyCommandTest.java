package io.outboxcdc.cli.verify;

import io.outboxcdc.cli.Outboxctl;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class VerifyCommandTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jdbc:postgresql://db:port/shop?user=me&password=hunter2",
                "jdbc:postgresql://db:5432?user=me&password=hunter2:",
                "postgresql://me:hunter2@db/shop"
            })
    void aMistypedUrlIsRefusedWithoutItsPassword(String url) {
        StringWriter told = new StringWriter();
        PrintWriter console = new PrintWriter(told);

        int exitCode = Outboxctl.run(
                Map.of(), console, console, "verify", "--jdbc-url", url, "--bootstrap-servers", "127.0.0.1:1");

        assertThat(exitCode).isNotZero();
        assertThat(told.toString()).contains("--jdbc-url").doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--kafka-config", "--temp-folder", "--since"})
    void aRunWithAnOptionThatCannotBeUsedLeavesNoEarlierVerdict(String option, @TempDir Path folder)
            throws IOException {
        Path json = Files.writeString(folder.resolve("verify.json"), "{\"verdict\": \"clean\"}");
        PrintWriter console = new PrintWriter(new StringWriter());

        int exitCode = Outboxctl.run(
                Map.of(),
                console,
                console,
                "verify",
                "--jdbc-url",
                "jdbc:postgresql://db/shop",
                "--bootstrap-servers",
                "127.0.0.1:1",
                "--json",
                json.toString(),
                option,
                folder.resolve("missing").toString());

        assertThat(exitCode).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(json).isEmptyFile();
    }
}
