package io.outboxcdc.it.sql.schema;

import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import static io.outboxcdc.it.sql.schema.SchemaCommands.schema;
import static org.assertj.core.api.Assertions.assertThat;

/** An owner who lacks privileges asks the administrator only once. The server checks passwords, so that setting one can be verified. */
@Tag("full")
class AdministratorsListIT {

    @ParameterizedTest
    @CsvSource({"PG15, CREATEROLE", "PG15, CREATEROLE REPLICATION", "PG14, NOCREATEROLE", "PG18, CREATEROLE"})
    void oneListOfStatementsLetsTheNextRunFinish(PostgresVersion version, String attributes, @TempDir Path folder)
            throws Exception {
        try (TestServer server = TestServer.start(version, folder.resolve("data"))) {
            Files.writeString(
                    server.data().resolve("pg_hba.conf"),
                    "host all postgres,dba all trust\nhost all all all scram-sha-256\n");
            server.run(
                    "SELECT pg_reload_conf()",
                    "CREATE ROLE dba LOGIN " + attributes,
                    "CREATE ROLE app",
                    "ALTER DATABASE postgres OWNER TO dba");
            Map<String, String> environment = Map.of(
                    "JDBC_URL", "postgresql://dba@localhost:" + server.port() + "/postgres",
                    "OUTBOX_DB_PASSWORD", "secret",
                    "OUTBOX_MONITOR_PASSWORD", "secret",
                    "OUTBOX_MAINTENANCE_PASSWORD", "secret",
                    "OUTBOX_RECOVERY_PASSWORD", "secret");

            String list = schema(environment, "apply", "--set-passwords", "--writer=app")
                    .expect(1)
                    .errors();
            assertThat(list).doesNotContain("secret");
            server.run(list.lines()
                    .filter(line -> line.matches("(CREATE|ALTER|GRANT|\\\\password) .*"))
                    .map(line -> line.replaceFirst("\\\\password (.*)", "ALTER ROLE $1 PASSWORD 'secret'"))
                    .toArray(String[]::new));
            schema(environment, "apply", "--set-passwords", "--writer=app").expect(0);

            server.run("SET ROLE app", Events.INSERT, "RESET ROLE");
            assertThat(server.one("SELECT string_agg(rolname, ' ' ORDER BY rolname) FROM pg_authid"
                            + " WHERE rolpassword IS NOT NULL AND rolreplication"))
                    .isEqualTo("outbox_cdc outbox_recovery");
        }
    }
}
