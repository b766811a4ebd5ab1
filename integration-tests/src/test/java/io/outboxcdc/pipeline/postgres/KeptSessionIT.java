package io.outboxcdc.pipeline.postgres;

import io.outboxcdc.it.fixture.PgBouncer;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.ReservedPorts;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import static io.outboxcdc.it.fixture.DiscoveredPipelines.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The audit and maintenance would otherwise log in for each round, or stay on a server that is no longer theirs. */
@Tag("full")
class KeptSessionIT extends EachPostgresVersion {

    private final List<Connection> logins = new ArrayList<>();
    private Set<InetAddress> addresses = Set.of(InetAddress.getLoopbackAddress());

    @Test
    void roundsShareASessionUntilTheServerEndsItOrItsNameMoves() throws Exception {
        try (KeptSession session = session(database.url("postgres"))) {
            round(session);
            round(session);
            assertThat(logins).hasSize(1);

            String pid = Sql.text(logins.getFirst(), "SELECT pg_backend_pid()");
            database.run("SELECT pg_terminate_backend(" + pid + ", 60000)");
            round(session);
            assertThat(logins).hasSize(2);

            addresses = Set.of(InetAddress.ofLiteral("127.0.0.2"));
            round(session);
            round(session);
            assertThat(logins).hasSize(3);
            assertThat(logins.get(1).isClosed()).isTrue();
        }
        assertThat(logins.getLast().isClosed()).isTrue();
    }

    @Test
    void aFailedRoundEndsItsSession() throws Exception {
        try (KeptSession session = session(database.url("postgres"))) {
            assertThatThrownBy(() -> session.use(connection -> Sql.execute(connection, "SELECT 1 / 0")))
                    .isInstanceOf(SQLException.class);

            assertThat(logins.getFirst().isClosed()).isTrue();
        }
    }

    @Test
    void aRoleWithAConnectionLimitKeepsNoSession() throws Exception {
        database.run("CREATE ROLE limited LOGIN CONNECTION LIMIT 4");
        try (KeptSession session = session(database.url("limited"))) {
            round(session);

            assertThat(logins.getFirst().isClosed()).isTrue();
        }
    }

    @Test
    @RequiresProgram("pgbouncer")
    void aPoolerGetsItsSessionBackAfterEachRound(@TempDir Path folder) throws Exception {
        int port = ReservedPorts.next();
        String entry = "* = host=127.0.0.1 port=" + database.port() + " user=postgres";
        Process pooler = PgBouncer.start(folder, port, entry, "session", "extra_float_digits");
        try (KeptSession session = session(database.url("postgres").replace(":" + database.port(), ":" + port))) {
            eventually(() -> assertThat(Files.readString(folder.resolve("log"))).contains("listening on"));

            round(session);

            assertThat(logins.getFirst().isClosed()).isTrue();
        } finally {
            pooler.destroy();
        }
    }

    private KeptSession session(String url) {
        return new KeptSession(() -> addresses, () -> {
            logins.add(DriverManager.getConnection(url));
            return logins.getLast();
        });
    }

    private static void round(KeptSession session) throws Exception {
        session.use(connection -> Sql.execute(connection, "SELECT 1"));
    }
}
