package io.outboxcdc.it.containers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Runs the script that starts Compose's Grafana against a mock of Grafana's command, which prints the password that it is given. */
class GrafanaPasswordTest {

    @Test
    void onlyAChangedPasswordIsReset(@TempDir Path folder) throws Exception {
        assertThat(Files.writeString(folder.resolve("grafana"), "#!/bin/sh\ncat\n")
                        .toFile()
                        .setExecutable(true))
                .isTrue();

        assertThat(start(folder, "first")).isEqualTo("started\n");
        assertThat(start(folder, "first")).isEqualTo("started\n");
        assertThat(start(folder, "a \\n $b")).isEqualTo("a \\n $b\nstarted\n");
        assertThat(start(folder, "a \\n $b")).isEqualTo("started\n");
    }

    private static String start(Path folder, String password) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("sh", "../dist/compose/start-grafana.sh", "echo", "started");
        builder.environment().put("PATH", folder + ":" + System.getenv("PATH"));
        builder.environment().put("GF_SECURITY_ADMIN_PASSWORD", password);
        for (String path : new String[] {"DATA", "HOME", "CONFIG"}) {
            builder.environment().put("GF_PATHS_" + path, folder.toString());
        }
        return new String(
                builder.redirectErrorStream(true).start().getInputStream().readAllBytes(), UTF_8);
    }
}
