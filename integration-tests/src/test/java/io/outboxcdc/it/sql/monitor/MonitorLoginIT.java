package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.monitor.SlotMonitor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The monitor connects with the settings that work for psql. */
@Tag("full")
class MonitorLoginIT {

    @Test
    void aServiceFileSuppliesThePasswordAndTheTimeForASlowLogin(@TempDir Path folder) throws Exception {
        try (TestServer server = TestServer.start(PostgresVersion.PG14, folder.resolve("data"))) {
            Files.writeString(
                    server.data().resolve("pg_hba.conf"),
                    "host all dba all scram-sha-256\nhost all postgres all trust\n");
            server.run(
                    "CREATE ROLE dba LOGIN PASSWORD 'secret' IN ROLE pg_monitor",
                    "SELECT pg_create_physical_replication_slot('spare')",
                    "ALTER SYSTEM SET pre_auth_delay = 6",
                    "SELECT pg_reload_conf()");
            Path file = folder.resolve("services");
            Map<String, String> environment = Map.of("PGSERVICE", "shop", "PGSERVICEFILE", file.toString());
            String service =
                    "[shop]\nhost=localhost\nport=" + server.port() + "\ndbname=postgres\nuser=dba\npassword=secret\n";

            Files.writeString(file, service);
            try (SlotMonitor monitor = TestMonitors.start(folder, environment, List.of())) {
                await().atMost(SOON)
                        .untilAsserted(() -> assertThat(TestMonitors.page(monitor.url(), "api/detail"))
                                .contains("connect_timeout"));
            }

            Files.writeString(file, service + "connect_timeout=30\n");
            try (SlotMonitor monitor = TestMonitors.start(folder, environment, List.of())) {
                await().atMost(SOON)
                        .untilAsserted(() -> assertThat(TestMonitors.states(TestMonitors.detail(monitor.url())))
                                .containsEntry("spare", "OK"));
            }
        }
    }
}
