package io.outboxcdc.upstream;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs Debezium's router tests with its PostgreSQL connector on a real server, because hand-built records can differ
 * from a connector's.
 */
@Tag("ci")
class ConnectorTestsIT {

    private static final int TESTS = 9;

    private static EmbeddedPostgres postgres;

    @BeforeAll
    static void start() throws IOException {
        postgres = EmbeddedPostgres.builder()
                .setServerConfig("wal_level", "logical")
                .start();
        Map.of(
                        "plugin.name", "pgoutput",
                        "database.hostname", "localhost",
                        "database.port", String.valueOf(postgres.getPort()),
                        "database.user", "postgres",
                        "database.password", "postgres",
                        "database.dbname", "postgres")
                .forEach(System::setProperty);
    }

    @AfterAll
    static void stop() throws IOException {
        if (postgres != null) {
            postgres.close();
        }
    }

    @Test
    void allPassButThoseThatPinAFault() throws ClassNotFoundException {
        PublishedTests tests =
                PublishedTests.runAgainstOurRouter("io.debezium.connector.postgresql.OutboxEventRouterIT");

        assertThat(tests.failed().keySet())
                .as("%s", tests.failed())
                .isEqualTo(IntendedFailures.OF_THE_CONNECTOR.keySet());
        assertThat(tests.passed()).hasSize(TESTS - IntendedFailures.OF_THE_CONNECTOR.size());
        assertThat(tests.skipped()).isEmpty();
    }
}
