package io.outboxcdc.demo;

import io.outboxcdc.cli.Outboxctl;
import io.outboxcdc.service.PostgresUrl;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** Commands reject a mistyped database URL without printing its password or sending it to the server. */
class DatabaseArgumentTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "db/shop?user=me;password=hunter2",
                "db/shop?user=me?password=hunter2",
                "db/shop?user=me;Password=hunter2",
                "db/shop?user=me&sslmode=disable;password=hunter2",
                "db/shop&user=me&password=hunter2?user=me",
                "me:hunter2@db:5432/shop?user=me",
                ",/shop?user=me&password=hunter2"
            })
    void everyCommandRefusesAMistypedUrlBeforeItConnects(String address) {
        System.setProperty("outbox.home", "..");
        for (String command : List.of(
                "verify --bootstrap-servers=s:1",
                "maintain",
                "deploy ../connector-configs/outbox-connector.json",
                "up")) {
            assertThat(refusal((command + " --jdbc-url jdbc:postgresql://" + address).split(" ")))
                    .contains("--jdbc-url", "Expected jdbc:postgresql://")
                    .doesNotContain("hunter2");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"user=me@corp&password=a;password=b?", "sslpassword=key&password=p@ss", "user=me"})
    void aPasswordInItsPlaceMayHoldAnything(String parameters) {
        String url = "jdbc:postgresql://db/shop?" + parameters;

        assertThat(PostgresUrl.parse(url, Map.of()).parameters().entrySet())
                .map(Object::toString)
                .containsExactlyInAnyOrder(parameters.split("&"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--jdbc_url=jdbc:postgresql://db/shop?password=hunter2",
                "jdbc:postgresql://db/shop?password=hunter2",
                "postgresql://me:hunter2@db/shop"
            })
    void anArgumentThatHasNoPlaceIsNamedWithoutItsPassword(String argument) {
        assertThat(refusal("verify", "--jdbc-url", "x", argument))
                .contains("postgresql://...")
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jdbc:postgresql:shop?password=hunter2",
                "jdbc:postgresql://db/shop?password=hunter2",
                "postgresql://me:hunter2@db/shop"
            })
    void aUrlAfterTheWrongOptionIsNamedWithoutItsPassword(String url, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("arguments"), "--jdbc-ur " + url);

        assertThat(List.of(
                        refusal("verify", "--jdbc-url", "x", "--jdbc-ur", url),
                        refusal("verify", "--jdbc-url", "x", "@" + file),
                        refusal("tail", "--bootstrap-servers", url)))
                .noneMatch(told -> told.contains("hunter2"));
    }

    private static String refusal(String... arguments) {
        StringWriter told = new StringWriter();
        PrintWriter console = new PrintWriter(told);

        assertThat(Outboxctl.run(Map.of(), console, console, arguments)).isEqualTo(CommandLine.ExitCode.USAGE);
        return told.toString();
    }
}
