package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.PublicationGuard;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.replication.PGReplicationStream;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** The monitor beside a managed Connect service, which has no REST API. */
class MonitorWithoutConnectIT extends EachPostgresVersion {

    private static final Duration SOON = Duration.ofMinutes(1);
    private static final String CONNECTOR = """
            {"plugin.name": "pgoutput", "slot.name": "outbox", "publication.name": "outbox", "slot.drop.on.stop": "True",
             "table.include.list": "billing.events", "transforms": "o", "transforms.o.type": "OutboxRouter"}
            """;

    @Test
    void checksAndProtectsTheOutboxThatTheConnectorFileNames(@TempDir Path folder) throws Exception {
        database.run("CREATE SCHEMA billing");
        try (Connection connection = database.connect()) {
            SqlScripts.bundled()
                    .named(PipelineNames.STANDARD.withOutbox(TableName.parse("billing.events")))
                    .applyTo(connection);
        }
        try (Connection client = database.replicate("outbox_cdc");
                PGReplicationStream stream = TestDatabase.outboxStream(client).start();
                SlotMonitor monitor = start(folder, "\uFEFF" + CONNECTOR)) {
            await().atMost(SOON)
                    .until(() -> TestMonitors.detail(monitor.url())
                            .at("/slots/0/state")
                            .asText()
                            .equals("OK"));
            assertThat(TestMonitors.detail(monitor.url())
                            .at("/databases/0/preflight")
                            .toString())
                    .contains("[slot.drop.on.stop]")
                    .doesNotContain("[snapshot.mode]", "[max_slot_wal_keep_size]");

            database.run(PublicationGuard.anyway("ALTER PUBLICATION outbox DROP TABLE billing.events"));

            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(TestMonitors.detail(monitor.url())
                                    .at("/slots/0")
                                    .toString())
                            .contains("[PUBLICATION_WITHOUT_TABLE]", "billing.events"));
            await().atMost(SOON)
                    .until(() -> database.one("SELECT events_cdc_billing.events_slots_behind(NULL)")
                            .contains("changed publication"));
        } finally {
            database.run("DROP SCHEMA billing CASCADE");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"slot.name\": \"other\"}", "{", "[]"})
    void refusesAFileThatDoesNotDescribeTheSlot(String json, @TempDir Path folder) {
        assertThatThrownBy(() -> start(folder, json)).hasMessageContaining("database.test.slot.outbox.connector.file");
    }

    private SlotMonitor start(Path folder, String connector) throws Exception {
        List<String> lines = List.of(
                "sample.interval=200ms",
                "databases=test",
                "database.test.jdbc.url=" + database.url("outbox_monitor"),
                "database.test.slots=outbox",
                "database.test.slot.outbox.accept=snapshot.mode, max_slot_wal_keep_size",
                "database.test.slot.outbox.connector.file="
                        + Files.writeString(folder.resolve("connector.json"), connector));
        return TestMonitors.start(folder, Map.of(), lines);
    }
}
