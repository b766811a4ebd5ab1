package io.outboxcdc.it.sql.checks;

import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Services, cron jobs and containers often have no locale. */
class LocaleIT extends EachPostgresVersion {

    @Test
    void argumentsVariablesAndOutputAreUtf8WithoutALocale(@TempDir Path folder) throws Exception {
        // A script carries the text, because this JVM may have no locale either.
        Path script = Files.writeString(folder.resolve("run.sh"), """
                unset LANG LC_ALL LC_CTYPE
                PGUSER=Grüße§ "$1" maintain --jdbc-url "$2"
                LC_ALL=C "$1" maintain --jdbc-url "$2?user=Straße"
                """);

        Process shell = new ProcessBuilder(
                        "sh",
                        script.toString(),
                        TestHome.path().resolve("outboxctl").toString(),
                        "jdbc:postgresql://127.0.0.1:" + database.port() + "/" + database.name())
                .redirectErrorStream(true)
                .start();

        // The server quotes the names that it received.
        assertThat(new String(shell.getInputStream().readAllBytes(), UTF_8)).contains("\"Grüße§\"", "\"Straße\"");
    }
}
