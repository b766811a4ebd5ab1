package io.outboxcdc.it.stored;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.pipeline.connect.file.ShippedConnector;
import io.outboxcdc.sql.internal.task.LetterOrigin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.FieldSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Each release's database and topics are restored on a stack, where the current commands and connector continue from them. */
@Tag("ci")
@ParameterizedClass
@FieldSource("RELEASES")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StoredPipelineIT extends OnSharedPipeline {

    static final List<StoredRelease> RELEASES = StoredRelease.having("database");

    private static final String ORDERS = "outbox.event.order";
    private static final String LETTERS = "outbox.dead-letter";

    @Parameter
    @SuppressWarnings("NullAway.Init")
    StoredRelease release;

    @BeforeParameterizedClassInvocation
    static void restore(StoredRelease release) throws Exception {
        if (!release.equals(RELEASES.get(0))) {
            releaseStack();
            startStack();
        }
        outbox.execute("""
                SELECT pg_drop_replication_slot('outbox'); DROP PUBLICATION outbox;
                DROP SCHEMA public, outbox_cdc CASCADE; CREATE SCHEMA public; GRANT USAGE ON SCHEMA public TO PUBLIC""");
        release.restore("database", outbox);
        // As the manual says for a restore. A recovery list cannot survive one, and StoredListIT reads it.
        outbox.execute("DELETE FROM outbox_slot" + (release.minor() >= 6 ? "; DELETE FROM outbox_recovery" : ""));
        run(0, "schema apply --set=replication=on --set=existing_rows=delivered");

        kafka().createTopics(List.of(
                new NewTopic(ORDERS, 3, (short) 1),
                new NewTopic(LETTERS, 1, (short) 1).configs(Map.of("retention.ms", "-1"))));
        try (KafkaProducer<String, String> producer = kafka().producer(Map.of())) {
            for (StoredRecord record : release.records("records.json")) {
                if (record.topic().equals(LETTERS)) {
                    producer.send(record.toProduce()).get();
                }
            }
        }
        connect().put("outbox", Files.readString(release.file("connector.json")));
        ConnectCalls.awaitRunning(connect(), "outbox", SOON);
        failFast();
    }

    @Test
    @Order(1)
    void theLettersAreListedWithTheirStatesInTheJournal() throws Exception {
        JsonNode letters = listLetters(recordedOrigin());

        assertThat(idsWith(letters, "state", "unresolved"))
                .containsExactlyInAnyOrderElementsOf(release.events("letter", "relay letter", "oversized"));
        assertThat(idsWith(letters, "state", "discarded")).isEqualTo(release.events("discarded"));
        assertThat(idsWith(letters, "state", "redriven")).isEqualTo(release.events("redriven"));
        assertThat(idsWith(letters, "reason", "RECORD_TOO_LARGE")).isEqualTo(release.events("oversized"));
        assertThat(idsWith(letters, "reason", "HEADERS_NOT_OBJECT"))
                .hasSize(letters.size() - release.events("oversized").size());
        assertThat(run(0, "deadletters show --payload " + release.event("relay letter"))
                        .output())
                .contains("Zürich", "30.50");
    }

    @Test
    @Order(1)
    void aLetterOfTheRecordedServerIsOursOnlyWhileItsRowIsKept() throws Exception {
        assumeTrue(release.minor() >= 12, "Earlier releases recorded no origin.");

        assertThat(listLetters("").findValuesAsText("id"))
                .contains(release.event("letter"), release.event("relay letter"))
                .doesNotContain(release.event("redriven"));
    }

    @Test
    @Order(1)
    void theHeldEventsAreListed() throws Exception {
        boolean held = release.minor() >= 3;

        CommandResult holds = run(held ? 3 : 0, "holds list");

        assertThat(holds.at("/aggregates/0/id")).isEqualTo(held ? "held" : "");
        assertThat(holds.number("/held_events")).isEqualTo(held ? 2 : 0);
    }

    @Test
    @Order(1)
    void theAuditsFindingsAreListedUnlessAccepted() throws Exception {
        // Before 0.4.0 there was no audit, which the command reports as a failure.
        JsonNode findings =
                run(release.minor() >= 4 ? 0 : 1, "audit list").json().path("events");

        assertThat(idsWith(findings, "state", "missing"))
                .containsExactlyInAnyOrderElementsOf(release.events("missing", "missing too"));
        assertThat(findings.findValuesAsText("id")).hasSameSizeAs(release.events("missing", "missing too"));
    }

    @Test
    @Order(1)
    void theParkedMessageIsListedWithItsError() throws Exception {
        CommandResult parked = run(3, "inbox list --errors");

        assertThat(parked.json().path("messages")).hasSize(1);
        assertThat(parked.at("/messages/0"))
                .contains(release.event("parked"), "java.lang.IllegalStateException", "No such account");
    }

    @Test
    @Order(1)
    void aReplayMarkerPreventsTheSameReplay() {
        CommandResult replay = run(0, "replay --aggregate-type=receipt --dry-run");

        assertThat(replay.number("/planned")).as(replay.text()).isEqualTo(release.minor() >= 2 ? 0 : 1);
    }

    @Test
    @Order(1)
    void theWorkerAcceptsTheConnectorFilesOfInit() throws IOException {
        List<Path> files = new ArrayList<>(List.of(release.file("connector.json")));
        if (release.has("init")) {
            Stream.of(1, 2).forEach(shard -> files.add(release.file("init/connector-" + shard + "-of-2.json")));
        }

        for (Path file : files) {
            // From 0.12.0 on, a file has the address of the database for which it was written.
            Map<String, String> settings = ConnectorVariant.settings(Files.readString(file));
            settings.putAll(ShippedConnector.variables("OUTBOX_"));
            settings.computeIfPresent("database.sslmode", (_, _) -> "prefer");

            assertThat(ConnectCalls.validate(connect(), "checked", ConnectorVariant.json(settings))
                            .problems())
                    .as(file.toString())
                    .isEmpty();
        }
    }

    @Test
    @Order(2)
    void aRedriveDeliversTheLetterAndItsFollowersAsTheReleaseDid() throws Exception {
        List<String> expected = release.events("letter", "first follower", "second follower");

        run(0, "deadletters redrive --set-null=headers --yes " + release.event("letter"));

        await().atMost(SOON).until(() -> topics.records(ORDERS).size() >= expected.size());
        List<StoredRecord> delivered =
                topics.records(ORDERS).stream().map(StoredRecord::of).toList();
        assertThat(delivered).extracting(StoredRecord::id).isEqualTo(expected);
        assertThat(delivered.get(0).value())
                .isEqualTo("{\"city\": \"Zürich\", \"event\": \"letter\", \"total\": 30.50}");
        if (release.minor() >= 3) {
            assertThat(delivered.subList(1, 3))
                    .usingRecursiveFieldByFieldElementComparatorIgnoringFields("offset", "timestamp")
                    .isEqualTo(release.records("released-records.json").subList(1, 3));
        }
    }

    @Test
    @Order(3)
    void theCopyOfADeletedRowIsRedrivenWhole() throws Exception {
        assumeTrue(release.minor() >= 12, "Earlier releases kept no copies.");
        String id = release.event("oversized");
        outbox.execute("DELETE FROM outbox WHERE id = '" + id + "'");

        run(0, "deadletters redrive --rebuild --yes " + id);

        assertThat(topics.await("outbox.event.parcel", UUID.fromString(id), SOON)
                        .value())
                .asString(UTF_8)
                .isEqualTo('"' + "x".repeat(5000) + '"');
    }

    /** The restored database is on another server, so the manual asks for its former origin. Empty before 0.12.0. */
    private String recordedOrigin() throws IOException {
        String header = LetterOrigin.HEADER + "=";
        return release.records("records.json").stream()
                .flatMap(record -> record.headers().stream())
                .filter(each -> each.startsWith(header))
                .map(each -> each.substring(header.length()))
                .findFirst()
                .orElse("");
    }

    private static JsonNode listLetters(String formerDatabases) {
        String url = pipeline.stack().postgres().jdbcUrl() + "&options=-c%20outbox.former_databases=" + formerDatabases;
        Map<String, String> environment = TestStacks.environment(pipeline.stack(), url);
        return Outboxctl.run(environment, "deadletters", "list", "--include-resolved", "--output=json")
                .expect(3)
                .json()
                .path("letters");
    }

    private static List<String> idsWith(JsonNode list, String key, String value) {
        return list.valueStream()
                .filter(each -> each.path(key).asText().equals(value))
                .map(each -> each.path("id").asText())
                .toList();
    }

    private static CommandResult run(int exitCode, String line) {
        return Outboxctl.run(TestStacks.environment(pipeline.stack()), (line + " --output=json").split(" "))
                .expect(exitCode);
    }
}
