package io.outboxcdc.boot;

import io.outboxcdc.spring.OutboxAutoConfiguration;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.util.TestSocketUtils;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.sql.DataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

class SqlInstallationIT {

    @Test
    void leavesFlywayAndThePooledSessionAlone() {
        String url = Postgres.newDatabase();
        try (var context = Application.on(
                        url,
                        Application.WITHOUT_JPA,
                        "outbox.sql.init=without-slot",
                        "outbox.sql.settings.payload_type=text",
                        "spring.flyway.default-schema=orders",
                        "spring.flyway.url=" + url,
                        "spring.flyway.user=postgres",
                        "spring.datasource.hikari.schema=orders",
                        "spring.datasource.hikari.maximum-pool-size=1")
                .run()) {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);

            assertThat(jdbc.queryForObject("SHOW search_path", String.class)).isEqualTo("orders");
            assertThat(context.getBean(Flyway.class).info().current().getScript())
                    .isEqualTo("V1__parcel.sql");
            assertThat(jdbc.queryForObject("SELECT pg_typeof((NULL::public.outbox).payload)::text", String.class))
                    .isEqualTo("text");
            assertThat(jdbc.queryForList("SELECT 1 FROM pg_locks WHERE locktype = 'advisory'"))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"never,", "inbox,inbox inbox_message inbox_offset"})
    void installsOnlyTheRequestedScripts(String mode, String tables) {
        String url = Postgres.newDatabase();

        installing(url, mode).run(context -> assertThat(context).hasNotFailed());

        assertThat(Postgres.jdbc(url)
                        .queryForObject(
                                "SELECT string_agg(tablename, ' ' ORDER BY tablename) FROM pg_tables WHERE schemaname = 'public'",
                                String.class))
                .isEqualTo(tables);
    }

    @Test
    void doesNotStartWhenTheSlotCannotBeCreated() {
        installing(Postgres.newDatabase(), "always")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("wal_level"));
    }

    @Test
    @Tag("full")
    void instancesThatStartTogetherCreateOneSlot() throws IOException {
        try (EmbeddedPostgres server = Postgres.start("logical")) {
            String url = server.getJdbcUrl("postgres", "postgres");
            Runnable instance = () ->
                    installing(url, "always").run(context -> assertThat(context).hasNotFailed());

            Stream.generate(() -> CompletableFuture.runAsync(instance, task -> new Thread(task).start()))
                    .limit(3)
                    .toList()
                    .forEach(CompletableFuture::join);

            assertThat(Postgres.jdbc(url).queryForList("SELECT slot_name FROM pg_replication_slots", String.class))
                    .containsExactly("outbox");
        }
    }

    @Test
    @Tag("full")
    void aBlockedInstallationFailsAfterTheTimeout() throws SQLException {
        String url = Postgres.newDatabase();
        try (Connection other = DriverManager.getConnection(url);
                Statement statement = other.createStatement()) {
            statement.execute("SELECT pg_advisory_lock(hashtextextended('outbox installation', 0))");

            installing(url, "inbox")
                    .withPropertyValues("outbox.sql.timeout=1")
                    .run(context -> assertThat(context).getFailure().hasStackTraceContaining("outbox.sql.timeout"));
        }
    }

    @Test
    @Tag("full")
    void installsThroughATransactionPoolerAndLeavesItsSessionUnchanged(@TempDir Path folder) throws Exception {
        Path pgBouncer = Path.of("/usr/sbin/pgbouncer");
        assumeTrue(Files.exists(pgBouncer) || "true".equals(System.getenv("CI")), "PgBouncer is not installed");
        URI direct = URI.create(Postgres.newDatabase().substring("jdbc:".length()));
        int port = TestSocketUtils.findAvailableTcpPort();
        // PgBouncer refuses to run as root.
        Files.writeString(folder.resolve("pgbouncer.ini"), """
        [databases]
        * = host=127.0.0.1 port=%d user=postgres
        [pgbouncer]
        listen_addr = 127.0.0.1
        listen_port = %d
        unix_socket_dir =
        auth_type = any
        default_pool_size = 1
        pool_mode = transaction
        ignore_startup_parameters = extra_float_digits
        %s
        """.formatted(
                        direct.getPort(), port, System.getProperty("user.name").equals("root") ? "user = nobody" : ""));
        String url = "jdbc:postgresql://127.0.0.1:" + port + direct.getPath() + "?prepareThreshold=0";
        String state = """
        SELECT (pg_backend_pid(), (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()),
            current_setting('lock_timeout'), current_setting('search_path'), nullif(current_setting('outbox_script.path', true), ''))::text""";

        try (Program pooler = Program.start(folder, Map.of(), pgBouncer.toString(), "pgbouncer.ini")) {
            pooler.awaitOutput("(process up)");
            String before = Postgres.jdbc(url).queryForObject(state, String.class);

            installing(url, "without-slot").run(context -> assertThat(context).hasNotFailed());

            assertThat(Postgres.jdbc(url).queryForObject(state, String.class)).isEqualTo(before);
            assertThat(Postgres.jdbc(url).queryForList("SELECT FROM outbox, inbox"))
                    .isEmpty();
        }
    }

    private static ApplicationContextRunner installing(String url, String mode) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(OutboxAutoConfiguration.class))
                .withBean(DataSource.class, () -> new DriverManagerDataSource(url))
                .withPropertyValues("outbox.sql.init=" + mode, "outbox.json-mapper=jackson2");
    }
}
