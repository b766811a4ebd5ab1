package io.outboxcdc.it.commands;

import io.outboxcdc.it.fixture.Outboxctl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A mistyped URL never shows its password. The command runs in its own process, because the driver bypasses the
 * command's streams.
 */
@Tag("full")
class MistypedUrlIT {

    @ParameterizedTest
    @CsvSource({
        "maintain, jdbc:postgresql://db:5432?user=me&password=hunter2",
        "maintain, jdbc:postgresql://db:5432/shop/?user=me&password=hunter2",
        "maintain, jdbc:postgresql://me:hunter2@db/shop",
        "verify --bootstrap-servers 127.0.0.1:1, jdbc:postgresql://db:5432?user=me&password=hunter2"
    })
    void nothingThatIsPrintedShowsItsPassword(String command, String url) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
        arguments.addAll(List.of("--jdbc-url", url));

        Outboxctl run = Outboxctl.spawn(Map.of(), arguments.toArray(String[]::new));

        assertThat(run.awaitExit(Duration.ofMinutes(5))).isNotZero();
        assertThat(run.everything()).contains("--jdbc-url").doesNotContain("hunter2");
    }
}
