package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** Without the connector's configuration, {@code status} reports what the database proves. */
@Tag("full")
class StatusWithConnectDownIT extends EachPostgresVersion {

    @ParameterizedTest
    @ValueSource(strings = {"--connector=outbox", "--connector=shop", "--connector=Shop.v2", "--slot=debezium"})
    void anAssumedNameGivesNoVerdict(String selection) throws Exception {
        database.run(
                "CREATE TABLE events (id uuid PRIMARY KEY)",
                "CREATE PUBLICATION shop_outbox FOR TABLE events",
                "SELECT pg_create_logical_replication_slot('debezium', 'pgoutput')");

        assertThat(status(selection).expect(4).text())
                .containsPattern("Database +HEALTHY")
                .containsPattern("Slot +UNKNOWN")
                .containsPattern("Connector +UNKNOWN")
                .contains("debezium")
                .doesNotContain("MISSING", "slot recover");
    }

    @Test
    void aRegisteredSlotIsStillReportedMissing() throws Exception {
        database.apply();
        database.run("SELECT pg_drop_replication_slot('outbox')");

        assertThat(status("--connector=outbox").expect(3).text()).containsPattern("Slot +FAILING +MISSING");
    }

    private CommandResult status(String selection) throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            return Outboxctl.run(
                    Map.of("JDBC_URL", database.url("postgres") + "&targetServerType=primary"),
                    "status",
                    "--timeout=1s",
                    "--connect-url=127.0.0.1:" + silent.getLocalPort(),
                    selection);
        }
    }
}
