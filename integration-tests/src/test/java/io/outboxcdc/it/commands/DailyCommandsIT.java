package io.outboxcdc.it.commands;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.BillingPipeline;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.ReservedPorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A day's work on a pipeline with its own name, without SQL, REST calls or {@code --connector}. */
@Tag("full")
class DailyCommandsIT extends BillingPipeline {
    @Test
    void theOnlyPipelineIsTheDefaultAndSeveralAreListed() throws Exception {
        assertThat(json(0, "doctor").path("connector").asText()).isEqualTo("billing");
        assertThat(json(0, "maintain").path("steps").has("public.outbox")).isTrue();
        assertThat(run(4, "status --connect-url=127.0.0.1:" + ReservedPorts.next())
                        .output())
                .contains("billing_outbox")
                .doesNotContain("MISSING");

        outbox.execute("CREATE PUBLICATION other");
        pipeline.stack().connect().createStopped("other", stock("other"));
        try {
            assertThat(run(1, "status").errors()).contains("billing, other");
            assertThat(run(1, "holds list").errors()).contains("billing, other");
            run(0, "maintain");
            assertThat(json(0, "list").findValuesAsText("name")).containsExactly("billing", "other");
            Path file = Files.writeString(folder.resolve("cli.properties"), "connector=billing");
            assertThat(json(0, "resume --config=" + file).findValuesAsText("name"))
                    .containsExactly("billing");
            assertThat(with("OUTBOX_CONNECTOR", "billing", 0, "holds list").output())
                    .startsWith("0 held");

            // Debezium's connector would create the missing slot, and skip events.
            ConnectCalls.setOffsets(
                    pipeline.stack().connect(),
                    "other",
                    "{\"offsets\": [{\"partition\": {\"server\": \"other\"}, \"offset\": {\"lsn\": 1000, \"lsn_commit\": 1000}}]}");
            assertThat(run(1, "resume --connector=other").errors()).containsPattern("\\[(SLOT|OFFSET)_");
            for (String deletion : List.of("--delete-offset", "--delete-connector")) {
                assertThat(run(2, "stop --connector=other " + deletion).errors())
                        .contains("--yes");
                assertThat(json(0, "stop --connector=other --dry-run " + deletion)
                                .path("status")
                                .asText())
                        .isEqualTo("dry-run");
            }
            assertThat(ConnectCalls.offsets(pipeline.stack().connect(), "other").toString())
                    .contains("lsn_commit");
            assertThat(json(0, "stop --connector=other --delete-offset --delete-connector --yes")
                            .findValuesAsText("state"))
                    .containsExactly("DELETED");
            assertThat(pipeline.stack().connect().names()).containsExactly("billing");
        } finally {
            pipeline.stack().connect().delete("other");
            outbox.execute("DROP PUBLICATION other");
        }
    }

    @Test
    void eventsWaitWhileTheConnectorIsPausedOrStoppedAndArriveOnce() throws Exception {
        List<UUID> written = new ArrayList<>();
        for (String command : List.of("pause", "stop")) {
            assertThat(run(0, command).output()).containsPattern("billing is (PAUSED|STOPPED).*billing_outbox retains");
            written.add(outbox.insert(OutboxRow.of("control")));
            assertThat(json(0, "list").at("/connectors/0/retained_bytes").asLong())
                    .isPositive();
            assertThat(run(1, "restart").errors()).contains("outboxctl resume --connector billing");
            assertThat(run(3, "status --wait=1s").output()).doesNotContainPattern("at least \\d+ s");
            assertThat(json(0, "resume").findValuesAsText("state")).containsExactly("RUNNING");
        }
        run(0, "restart");
        written.add(outbox.insert(OutboxRow.of("control")));

        topics.await("billing.event.control", written.get(2), SOON);
        assertThat(topics.idsOf("billing.event.control")).isEqualTo(written);
        assertThat(run(0, "verify --aggregate-type=control --output=json")
                        .json()
                        .findValue("lost")
                        .asInt())
                .isZero();
    }

    @Test
    void heldAggregatesAreListedWithTheirWaitingEvents() throws Exception {
        List<UUID> ids = hold("A-17");

        JsonNode held = json(3, "holds list").at("/aggregates/0");

        assertThat(held.path("id").asText()).isEqualTo("A-17");
        assertThat(held.path("letter").asText()).isEqualTo(ids.get(0).toString());
        assertThat(held.path("events"))
                .map(event -> UUID.fromString(event.asText()))
                .isEqualTo(ids.subList(1, 3));
        assertThat(run(3, "holds list A-17 --limit=1").output())
                .contains("2 waiting events", ids.get(1).toString())
                .doesNotContain(ids.get(2).toString(), "top-secret");
        run(0, "holds list A-18");
        run(0, "deadletters redrive --yes --set-null headers " + ids.get(0));
        topics.await(TOPIC, ids.get(2), SOON);
        await().atMost(SOON).untilAsserted(() -> run(0, "holds list"));
    }

    @Test
    void findFollowsAnEventToEachConsumerGroup() throws Exception {
        UUID id = consumed();
        try {
            JsonNode found = json(0, "find " + id);

            assertThat(found.at("/outbox/0/key").asText()).isEqualTo("consumed");
            assertThat(found.at("/records/0/topic").asText()).isEqualTo(TOPIC);
            assertThat(found.path("groups"))
                    .map(group -> group.path("group").asText() + " "
                            + group.path("state").asText())
                    .containsExactly("ledger not-reached", "mail passed", "shipping parked");
            assertThat(run(0, "find --group=absent " + id).output())
                    .contains("absent: no-offset")
                    .doesNotContain("top-secret");
            assertThat(run(1, "find " + id + " --connect-url=127.0.0.1:" + ReservedPorts.next())
                            .errors())
                    .contains("--connector-config");
        } finally {
            outbox.execute("DELETE FROM inbox_message");
        }
    }

    private static Map<String, String> stock(String name) {
        Map<String, String> settings = ConnectorVariant.shipped("outbox-connector-at-least-once.json");
        settings.putAll(ConnectorVariant.debeziumsClass(
                Map.of("slot.name", name, "publication.name", name, "topic.prefix", name)));
        return settings;
    }

    private static CommandResult with(String variable, String value, int exitCode, String line) throws Exception {
        Map<String, String> environment = new HashMap<>(environment());
        environment.put(variable, value);
        return Outboxctl.startWith(environment, line.split(" ")).expect(exitCode, SOON);
    }
}
