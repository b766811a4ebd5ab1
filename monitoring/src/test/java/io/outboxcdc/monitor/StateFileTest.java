package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.metric.KafkaHistory;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.Sampler;
import io.outboxcdc.health.state.KafkaFacts;
import io.outboxcdc.monitor.act.RestartPlan;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.alert.NotificationQueue;
import io.outboxcdc.monitor.incident.Incident;
import io.outboxcdc.monitor.incident.Incidents;
import io.outboxcdc.monitor.incident.SlotDependencies;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class StateFileTest {

    /** With room for more of what is remembered of the slot. */
    private static final String SLOT = """
            {"form": 3, "written": "2026-03-01T12:00:00Z", "receivers": {}, "restarts": {},
             "samples": {"servers": {}, "slots": {"shop/outbox": {
                "memory": {"seen": true, "lastActive": "2026-03-01T12:00:00Z", "confirmed": {"position": 5},
                    "offset": {"position": 5}, "progressed": "2026-03-01T12:00:00Z", "publicationOid": 7,
                    "publicationMadeAnew": null, "standbyWaits": 0, "writeWaits": 0%s},
                "state": "OFFSET_GAP", "since": "2026-03-01T12:00:00Z", "retained": [], "unconfirmed": []}}},
             "alerts": [{"rule": "SLOT_INACTIVE", "labels": {}, "detail": "", "holding": "2026-03-01T12:00:00Z",
                "gone": null, "firing": true,
                "reason": {"told": "a", "found": "a", "since": "2026-03-01T12:00:00Z"}}]}
            """;

    @TempDir
    private Path folder;

    @Test
    void theStateRoundTrips() throws IOException {
        StateFile file = new StateFile(folder.resolve("state"));
        StateFile.State state = new StateFile.State(
                StateFile.FORM,
                Optional.of(Instant.parse("2026-03-01T12:00:00Z")),
                new Sampler.Saved(
                        Map.of(), Map.of(), Optional.of(Map.of("main/outbox", Map.of("topic.prefix", "shop")))),
                List.of(),
                Map.of("log", NotificationQueue.Saved.none()),
                Map.of("main/outbox", new RestartPlan()),
                Optional.of(new KafkaHistory.Saved(
                        Map.of("shop/outbox", Instant.EPOCH),
                        Map.of("shop/outbox", new KafkaFacts(Optional.empty(), 2, Map.of(Instant.EPOCH, 2L))),
                        Map.of("shop/outbox", "5000"))),
                Optional.of(incidents()),
                Optional.of(Map.of("shop/outbox", true)),
                Optional.empty(),
                Optional.empty());

        file.write(state);

        assertThat(file.read()).get().usingRecursiveComparison().isEqualTo(state);
    }

    private static StateFile.SavedIncidents incidents() {
        Alert alert = new Alert(AlertRule.LAG_HIGH, Map.of("slot", "outbox"), "", "", Instant.EPOCH, Optional.empty());
        List<Incident> open =
                Incidents.after(List.of(), List.of(alert), SlotDependencies.of(HealthSample.NONE), Instant.EPOCH);
        return new StateFile.SavedIncidents(
                open,
                Map.of(
                        "webhook",
                        new NotificationQueue.Saved<>(
                                Map.of(), List.of(open.get(0).latest()))));
    }

    /** After an upgrade, the monitor must not restart a connector whose offset would skip events. */
    @Test
    void aReleasedRestartPlanIsKeptWhole() throws IOException {
        String plan = """
                {"tries":2,"failedSince":1.000000000,"healthySince":null,"recent":[2.000000000],"standstill":3.000000000,\
                "ahead":{"position":9},"database":4.000000000,"source":{"reader":7,"address":"db:5432/shop"}}""";
        Path path = Files.writeString(
                folder.resolve("state"),
                SLOT.formatted("").replace("\"restarts\": {", "\"restarts\": {\"main/outbox\": " + plan));
        StateFile file = new StateFile(path);

        file.write(file.read().orElseThrow());

        assertThat(path).content().contains(plan);
    }

    /** Without them, a restart while Connect is down would resolve the alerts of a discovered pipeline. */
    @Test
    void storedBindingsAreKeptWhole() throws IOException {
        String bindings = """
                "bindings":{"database":"db:5432/shop","watched":[{"connector":"shop","slot":"debezium","publication":"dbz_publication",\
                "table":"public.events","address":"alias:5432/shop","confirmed":true,"absences":1}],"doubted":["outbox"],"defaultTaken":true}""";
        Path path = Files.writeString(
                folder.resolve("state"), SLOT.formatted("").replace("\"restarts\":", bindings + ", \"restarts\":"));
        StateFile file = new StateFile(path);

        file.write(file.read().orElseThrow());

        assertThat(path).content().contains(bindings);
    }

    /** A change of version must not resend alerts or forget restarts. */
    @Test
    void anUnknownRuleInTheFileIsSkipped() throws IOException {
        Path path = folder.resolve("state");
        Alert lost = new Alert(AlertRule.SLOT_LOST, Map.of("slot", "outbox"), "", "", Instant.EPOCH, Optional.empty());
        Alert other = new Alert(AlertRule.LAG_HIGH, Map.of("slot", "outbox"), "", "", Instant.EPOCH, Optional.empty());
        new StateFile(path)
                .write(new StateFile.State(
                        StateFile.FORM,
                        Optional.of(Instant.EPOCH),
                        new Sampler.Saved(Map.of(), Map.of(), Optional.empty()),
                        List.of(),
                        Map.of("log", new NotificationQueue.Saved<>(Map.of(), List.of(other, lost))),
                        Map.of(),
                        Optional.of(new KafkaHistory().save()),
                        Optional.of(incidents()),
                        Optional.of(Map.of()),
                        Optional.empty(),
                        Optional.empty()));
        Files.writeString(path, Files.readString(path).replace("LAG_HIGH", "OF_ANOTHER_VERSION"));

        assertThat(new StateFile(path).read())
                .hasValueSatisfying(state -> assertThat(state.receivers())
                        .hasEntrySatisfying(
                                "log", log -> assertThat(log.waiting()).containsExactly(lost)));
    }

    @Test
    void aFileOfAFormerVersionThatDidNotKnowAllOfThisIsRead() throws IOException {
        Path path = Files.writeString(folder.resolve("state"), SLOT.formatted(""));

        assertThat(new StateFile(path).read()).hasValueSatisfying(state -> {
            assertThat(state.alerts()).hasSize(1);
            assertThat(state.samples().slots()).containsKey("shop/outbox");
        });
    }

    /** A restart of the monitor must not hide lost events. */
    @Test
    void aMismatchBetweenSlotAndConnectorIsPersisted() throws IOException {
        String gap = "\"gap\":{\"slot\":{\"position\":9},\"offset\":{\"position\":5},\"madeAnew\":true}";
        Path path = Files.writeString(
                folder.resolve("state"),
                SLOT.formatted(", \"mismatch\": {%s, \"ahead\": null, \"readerMissing\": true}".formatted(gap)));
        StateFile file = new StateFile(path);

        StateFile.State read = file.read().orElseThrow();
        file.write(read);

        assertThat(file.read()).contains(read);
        assertThat(path).content().contains(gap, "\"readerMissing\":true");
    }

    /** The operator would otherwise notice the missing state only after a restart. */
    @Test
    void aFolderThatIsNotThereIsRefused() throws IOException {
        assertThatThrownBy(() -> new StateFile(folder.resolve("none/state")).requireFolder())
                .hasMessageContaining("there is no folder " + folder.resolve("none"));

        new StateFile(folder.resolve("state")).requireFolder();
        new StateFile(Path.of("slot-monitor.state")).requireFolder();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "[]", "{\"form\":3}", "{\"form\":3,\"samples\":{}}", "{\"form\":3,\"sam"})
    void aTruncatedFileIsIgnored(String content) throws IOException {
        Path path = Files.writeString(folder.resolve("state"), content);

        assertThat(new StateFile(path).read()).isEmpty();
    }
}
