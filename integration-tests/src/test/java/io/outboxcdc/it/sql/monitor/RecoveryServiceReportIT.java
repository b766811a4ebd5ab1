package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DiscoveredPipelines;
import io.outboxcdc.it.fixture.MockConnect;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.slot.Presence;
import io.outboxcdc.pipeline.postgres.slot.ServiceReport;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.it.fixture.DiscoveredPipelines.eventually;
import static io.outboxcdc.pipeline.postgres.slot.ServiceReport.Activity.RECOVERING;
import static io.outboxcdc.pipeline.postgres.slot.ServiceReport.Activity.WAITING;
import static org.assertj.core.api.Assertions.assertThat;

/** The monitor learns from PostgreSQL alone what the recovery service is doing. */
@Tag("full")
class RecoveryServiceReportIT extends EachPostgresVersion {

    @Test
    void theMonitorSaysWhyTheServiceWaitsAndAdvisesTheCommandOnceItIsGone(@TempDir Path folder) throws Exception {
        database.apply();
        database.run("SELECT pg_drop_replication_slot('outbox')");
        try (MockConnect connect = new MockConnect()) {
            Map<String, String> settings = ConnectorVariant.shipped("minimal/outbox-connector.json");
            settings.putAll(
                    Map.of("database.port", String.valueOf(database.port()), "database.dbname", database.name()));
            connect.put("outbox", settings, "RUNNING", Map.of());
            Map<String, String> environment = new HashMap<>(Map.of(
                    "JDBC_URL", database.url("postgres"), "CONNECT_URL", connect.url(), "OUTBOX_CONNECTOR", "outbox"));
            try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder, environment)) {
                // A task that has not failed makes the service wait before it reads Kafka.
                environment.put("KAFKA_BOOTSTRAP_SERVERS", connect.url().replace("http://", ""));
                Outboxctl service = Outboxctl.spawn(environment, "slot", "recover", "--watch");
                try {
                    eventually(() -> assertThat(step(monitor))
                            .as(service::everything)
                            .contains("unattended recovery", "has not failed")
                            .doesNotContain("slot recover"));
                } finally {
                    service.kill();
                }

                eventually(() -> assertThat(step(monitor)).contains("outboxctl slot recover outbox"));
            }
        }
    }

    @Test
    void eachSlotHasItsOwnReportWhateverTheReasonContains() throws Exception {
        database.apply();
        String reason = "it's ? {x}; */\n-- \\u0000 \0\u20ac" + "long ".repeat(500);
        try (Presence service = reporting(Map.of(
                        "outbox",
                        new ServiceReport(WAITING, reason),
                        "unregistered",
                        new ServiceReport(RECOVERING, "")));
                Connection monitor = database.connect("outbox_monitor")) {
            eventually(() -> assertThat(read(monitor, "outbox").map(ServiceReport::reason))
                    .get()
                    .asString()
                    .startsWith("it's ? {x}; */")
                    .endsWith("long "));

            assertThat(read(monitor, "unregistered")).contains(ServiceReport.WATCHING);
            assertThat(read(monitor, "third")).isEmpty();
        }
    }

    @Test
    void anInstanceThatWaitsForAnotherDoesNotCountAsWaiting() throws Exception {
        database.apply();
        ServiceReport waiting = new ServiceReport(WAITING, "Another instance is checking.");
        try (Presence spare = reporting(Map.of("outbox", waiting));
                Connection monitor = database.connect()) {
            eventually(() -> assertThat(read(monitor, "outbox")).contains(waiting));
            // A service of 0.12.0 has only the lock.
            try (Connection working = database.connect()) {
                AdvisoryLock.recoveryService("outbox").share(working);

                assertThat(read(monitor, "outbox")).contains(ServiceReport.WATCHING);
            }
        }
    }

    private Presence reporting(Map<String, ServiceReport> reports) {
        return new Presence(database.address("postgres"), ServiceReport.RECOVERY, () -> reports);
    }

    private static Optional<ServiceReport> read(Connection connection, String slot) throws SQLException {
        return ServiceReport.read(OutboxStore.open(connection, TableName.OUTBOX), slot);
    }

    private static String step(DiscoveredPipelines monitor) {
        return monitor.detail().at("/incidents/0/step").asText();
    }
}
