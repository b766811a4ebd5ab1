package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DiscoveredPipelines;
import io.outboxcdc.it.fixture.MockConnect;
import io.outboxcdc.it.sql.fixture.ApplicationTables;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.DiscoveredPipelines.eventually;
import static io.outboxcdc.it.fixture.TestMonitors.page;
import static org.assertj.core.api.Assertions.assertThat;

/** One monitor for two services, whose file has only their addresses and roles. */
@Tag("full")
class SeveralDatabasesIT extends EachPostgresVersion {
    private static final PipelineNames BILLING =
            PipelineNames.of("billing").withOutbox(new TableName("public", "events"));
    private static final Map<String, String> BOTH = Map.of("outbox", "outbox", "billing_outbox", "billing");

    @AutoClose
    private final MockConnect connect = new MockConnect();

    @TempDir
    private Path folder;

    private TestDatabase billing;

    SeveralDatabasesIT() throws IOException {}

    @BeforeEach
    void installBoth() throws SQLException {
        billing = databases.create(version);
        database.apply();
        ApplicationTables.create(billing, "outbox");
        billing.install(SqlScripts.bundled().named(BILLING));
        deploy(database, PipelineNames.STANDARD, "RUNNING");
        deploy(billing, BILLING, "RUNNING");
    }

    @Test
    void theConnectorsOfEachDatabaseAreFoundRestartedAndRemembered() throws Exception {
        try (DiscoveredPipelines monitor = start(Map.of())) {
            monitor.awaitConnectors(BOTH);
            assertThat(monitor.detail().path("slots").findValuesAsText("slot"))
                    .containsExactlyInAnyOrderElementsOf(BOTH.keySet());
            assertThat(monitor.notices()).doesNotContain("not watched");
            assertThat(monitor.idleJobs())
                    .contains("OUTBOX_MAINTENANCE_PASSWORD", "OUTBOX_BILLING_MAINTENANCE_PASSWORD");

            deploy(billing, BILLING, "FAILED");

            eventually(() -> assertThat(connect.requests("POST .*")).containsOnly("POST /connectors/billing/restart"));
        }
        connect.setAvailable(false);
        try (DiscoveredPipelines monitor = start(Map.of())) {
            assertThat(monitor.connectors()).isEqualTo(BOTH);
        }
    }

    @Test
    void aDatabaseThatListsItsSlotsIsWatchedBesideOneThatDoesNot() throws Exception {
        deploy(database, PipelineNames.STANDARD, "FAILED");
        try (DiscoveredPipelines monitor = start(
                Map.of(),
                "connect.clusters=main",
                "database.shop.slots=outbox",
                "database.shop.slot.outbox.connector=main/outbox")) {
            monitor.awaitConnectors(BOTH);
            eventually(() -> assertThat(connect.requests("POST .*")).containsOnly("POST /connectors/outbox/restart"));
        }
    }

    @Test
    void anExportedPasswordStartsTheMaintenanceOfItsOwnOutbox() throws Exception {
        billing.run("CREATE ROLE billing_outbox_maintenance LOGIN IN ROLE billing_outbox_owner");

        try (DiscoveredPipelines monitor = start(Map.of("OUTBOX_BILLING_MAINTENANCE_PASSWORD", "secret"))) {
            eventually(() -> assertThat(page(monitor.monitor().url(), "metrics"))
                    .containsPattern("upkeep_rounds_total\\{database=\"billing\",outcome=\"done\"} [1-9]")
                    .doesNotContain("upkeep_rounds_total{database=\"shop\""));
            assertThat(monitor.idleJobs()).doesNotContain("OUTBOX_BILLING_MAINTENANCE_PASSWORD");
        }
    }

    private DiscoveredPipelines start(Map<String, String> variables, String... more) throws Exception {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("CONNECT_URL", connect.url());
        List<String> options = new ArrayList<>(List.of(
                "databases=shop,billing",
                "database.shop.jdbc.url=" + database.url("outbox_monitor"),
                "database.billing.jdbc.url=" + billing.url("billing_outbox_monitor")));
        options.addAll(List.of(more));
        return DiscoveredPipelines.start(folder, environment, options.toArray(String[]::new));
    }

    private void deploy(TestDatabase source, PipelineNames names, String state) throws SQLException {
        Map<String, String> settings = ConnectorVariant.shipped("minimal/outbox-connector.json");
        settings.putAll(Map.of(
                "database.hostname", "${env:HOST}",
                "database.dbname", source.name(),
                "slot.name", names.slot(),
                "publication.name", names.publication(),
                "table.include.list", "public." + names.outbox().table(),
                "topic.prefix", names.name()));
        long position = Long.parseLong(
                source.one("SELECT confirmed_flush_lsn - '0/0' FROM pg_replication_slots WHERE slot_name = '"
                        + names.slot() + "'"));
        String identifier = source.one("SELECT system_identifier FROM pg_control_system()");
        connect.put(
                names.name(),
                settings,
                state,
                Map.of("lsn", position, "lsn_commit", position, "outbox_system_id", identifier));
    }
}
