package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DiscoveredPipelines;
import io.outboxcdc.it.fixture.MockConnect;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.slot.ServiceReport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;

import static io.outboxcdc.it.fixture.DiscoveredPipelines.eventually;
import static io.outboxcdc.pipeline.postgres.slot.ServiceReport.Activity.RECOVERING;
import static io.outboxcdc.pipeline.postgres.slot.ServiceReport.Activity.WAITING;
import static org.assertj.core.api.Assertions.assertThat;

/** The monitor learns from PostgreSQL alone what the recovery service is doing. */
@Tag("ci")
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
        try (Connection service = watching("first", "second");
                Connection monitor = database.connect("outbox_monitor")) {
            assertThat(ServiceReport.read(monitor, "first")).contains(ServiceReport.WATCHING);

            ServiceReport.publish(
                    service,
                    Map.of(
                            "first",
                                    new ServiceReport(
                                            WAITING,
                                            "it's ? {x}; */\n-- second WAITING:\0\u20ac" + "long ".repeat(500)),
                            "second", new ServiceReport(RECOVERING, "")));

            assertThat(ServiceReport.read(monitor, "first").orElseThrow().reason())
                    .startsWith("it's ? {x}; */")
                    .endsWith("...");
            assertThat(ServiceReport.read(monitor, "second")).contains(new ServiceReport(RECOVERING, ""));
            assertThat(ServiceReport.read(monitor, "third")).isEmpty();
        }
    }

    @Test
    void anInstanceThatWaitsForAnotherDoesNotCountAsWaiting() throws Exception {
        try (Connection working = watching("outbox");
                Connection spare = watching("outbox");
                Connection monitor = database.connect()) {
            ServiceReport.publish(working, Map.of("outbox", ServiceReport.WATCHING));
            ServiceReport.publish(spare, Map.of("outbox", new ServiceReport(WAITING, "Another instance is checking.")));

            assertThat(ServiceReport.read(monitor, "outbox")).contains(ServiceReport.WATCHING);
        }
    }

    private Connection watching(String... slots) throws SQLException {
        Connection session = database.connect();
        for (String slot : slots) {
            AdvisoryLock.recoveryService(slot).share(session);
        }
        return session;
    }

    private static String step(DiscoveredPipelines monitor) {
        return monitor.detail().at("/incidents/0/step").asText();
    }
}
