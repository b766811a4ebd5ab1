package io.outboxcdc.it.sql.monitor;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.PrintedAdvice;
import io.outboxcdc.it.fixture.TestWebhook;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Batch readers that use the SQL interface, on a server whose write rate would reach the slots' limit within minutes. */
@Tag("full")
class ScheduledReaderIT extends WatchedDatabase {

    @BeforeEach
    void createServer() throws SQLException {
        create(Map.of("wal_level", "logical", "max_slot_wal_keep_size", "512MB"));
        database.run("CREATE PUBLICATION everything FOR ALL TABLES");
    }

    @Test
    void aDeclaredReaderIsSilentUntilItMissesARun() throws Exception {
        for (String slot : List.of("batch", "undeclared", "broken")) {
            createSlot(slot);
        }
        try (TestWebhook webhook = new TestWebhook()) {
            watch(
                    "dba",
                    "database.main.slot.batch.cadence=8s",
                    "database.main.slot.broken.cadence=8s",
                    "alert.OutboxSlotInactive.for=1s",
                    "alert.incidents=off",
                    "alert.webhook.url=" + webhook.url());
            for (int run = 0; run < 4; run++) {
                writeFor(Duration.ofSeconds(7));
                assertThat(slot("batch").path("state").asText()).isEqualTo("OK");
                assertThat(slot("batch").toString()).doesNotContain("pg_drop_replication_slot");
                drain("get", "batch");
                drain("get", "undeclared");
                drain("peek", "broken");
            }

            assertThat(webhook.received().stream().flatMap(message -> message.findValuesAsText("slot").stream()))
                    .containsOnly("undeclared", "broken");
            assertThat(slot("broken").path("cause").asText()).contains("reconnects without progress");
            assertThat(slot("broken").path("lag_seconds").asDouble()).isGreaterThan(10);

            writeFor(Duration.ofSeconds(1));
            await().atMost(SOON)
                    .until(() ->
                            detail().path("alerts").findValuesAsText("subject").contains("main/batch"));
            assertThat(slot("batch").path("cause").asText()).contains("missed a run");
        }
    }

    @Test
    void theOptionThatTheAlertNamesSilencesAScheduledReader() throws Exception {
        createSlot("batch");
        watch("dba", "alert.OutboxSlotInactive.for=0s");
        await().atMost(SOON).until(() -> alerts().contains("OutboxSlotInactive"));
        String option = new PrintedAdvice("", detail().at("/incidents/0/step").asText()).first("set (\\S+) to");

        watch("dba", "alert.OutboxSlotInactive.for=0s", option + "=3m");
        writeMegabytes(1);
        drain("get", "batch");

        awaitStates(Map.of("batch", "OK"));
        await().atMost(SOON).until(() -> !alerts().contains("OutboxSlotInactive"));
    }

    @Test
    void aLimitBeforeTheNextRunPages() throws Exception {
        createSlot("nightly");
        watch("dba", "database.main.slot.nightly.cadence=1d");

        await().atMost(SOON).until(() -> {
            writeMegabytes(1);
            return alerts().contains("OutboxSlotLostSoon");
        });

        assertThat(slot("nightly").path("state").asText()).isEqualTo("OK");
        assertThat(detail().path("alerts").toString())
                .contains("max_slot_wal_keep_size")
                .doesNotContain("pg_drop_replication_slot");
    }

    @Test
    void onlyADeclaredSlotIsMissedWhenItIsDropped() throws Exception {
        createSlot("nightly");
        createSlot("undeclared");
        watch("dba", "database.main.slot.nightly.cadence=1d");
        await().atMost(SOON).until(() -> detail().path("slots").size() == 2);

        database.run("SELECT pg_drop_replication_slot('undeclared'), pg_drop_replication_slot('nightly')");

        await().atMost(SOON).until(() -> alerts().contains("OutboxSlotMissing"));
        assertThat(detail().path("alerts").findValuesAsText("subject")).containsOnly("main/nightly");

        createSlot("nightly");
        await().atMost(SOON).until(() -> slot("nightly").path("state").asText().equals("OK"));
    }

    private void writeFor(Duration time) throws Exception {
        Instant end = Instant.now().plus(time);
        while (Instant.now().isBefore(end)) {
            database.run("SELECT pg_logical_emit_message(true, 'load', repeat('x', 100000))");
            Thread.sleep(100);
        }
    }

    private void drain(String verb, String slot) throws SQLException {
        database.run(
                "SELECT count(*) FROM pg_logical_slot_%s_binary_changes('%s', NULL, NULL, 'proto_version', '1', 'publication_names', 'everything')"
                        .formatted(verb, slot));
    }

    private JsonNode slot(String name) throws IOException {
        return detail().path("slots").findParents("slot").stream()
                .filter(slot -> slot.path("slot").asText().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
