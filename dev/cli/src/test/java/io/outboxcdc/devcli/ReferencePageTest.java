package io.outboxcdc.devcli;

import io.outboxcdc.cli.Outboxctl;
import io.outboxcdc.cli.console.Interruption;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** What would break: a reference page that tells of options that are no longer there. */
class ReferencePageTest {

    private static final Path PAGE = Path.of("../../docs/reference/outboxctl.md");

    @Test
    void thePageSaysWhatTheCommandsSay() throws IOException {
        String expected = page();
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(PAGE, expected);
        }

        assertThat(PAGE)
                .as("regenerate it with: mvn test -pl dev/cli -am -Ddocs.write=true"
                        + " -Dtest=ReferencePageTest -Dsurefire.failIfNoSpecifiedTests=false")
                .content()
                .isEqualTo(expected);
    }

    private static String page() {
        CommandLine root = Outboxctl.commandLine(Map.of(), new Interruption());
        StringBuilder page = new StringBuilder("""
                # outboxctl

                Exit codes: 0 success, 1 failure, 2 invalid arguments, 130 interrupted. `verify` has two more. Errors go to stderr.

                Connection settings come from flags, then the environment, then the properties file of `--config`.
                `demo` and `up` take addresses only from flags.

                | Flag | Environment | File |
                | --- | --- | --- |
                | `--jdbc-url` | `JDBC_URL`, `PGUSER`, `PGPASSWORD`; without any URL, `PGHOST`, `PGPORT`, `PGDATABASE` | `jdbc.url`, `jdbc.user`, `jdbc.password` |
                | `--bootstrap-servers`, `--kafka-config` | `KAFKA_BOOTSTRAP_SERVERS` | `kafka.<client property>` |
                | `--connect-url`, `--connect-user` | `CONNECT_URL`, `CONNECT_USER`, `CONNECT_PASSWORD` | `connect.url`, `connect.user`, `connect.password` |

                Durations: `30s`, `90min`, `1h30m`, `PT1H`. Times: `2026-01-05T08:00:00Z`, `2026-01-05 08:00:00+00`,
                `2026-01-05` (midnight UTC), or an age such as `24h`.

                `up` prints shell assignments for `JDBC_URL` (with a password only for the embedded database),
                `KAFKA_BOOTSTRAP_SERVERS`, `CONNECT_URL`, `MONITOR_URL`, `POSTGRES_PID` (embedded only), `KAFKA_PID` and `CONNECT_PID`.
                `demo` without `--exit` prints `MONITOR_URL` to stderr after the first event. Both print alerts to stderr.
                """);
        section(page, root);
        return page.toString();
    }

    private static void section(StringBuilder page, CommandLine command) {
        page.append("\n## ")
                .append(command.getCommandSpec().qualifiedName())
                .append("\n\n```\n")
                .append(command.getUsageMessage(Ansi.OFF))
                .append("```\n");
        for (Map.Entry<String, CommandLine> subcommand :
                command.getSubcommands().entrySet()) {
            if (!subcommand.getKey().equals("help")) {
                section(page, subcommand.getValue());
            }
        }
    }
}
