package io.outboxcdc.router.internal.connector.continuity;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.sql.fixture.Databases;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.stored.StoredRelease;
import io.outboxcdc.router.internal.connector.acks.LossDetector;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.GapRule;
import io.outboxcdc.sql.internal.task.ReplicationMessage;
import io.outboxcdc.sql.internal.task.ServerHistory;
import io.outboxcdc.sql.internal.task.SlotRow;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** Given a release's offset and what its next task found in PostgreSQL and Kafka, the current task reads where that one did. */
@Tag("ci")
class StoredContinuityIT {

    @RegisterExtension
    final Databases databases = new Databases();

    static Stream<Arguments> restarts() {
        return Stream.of("row", "quiet", "recovery-list", "idle-partitions", "debezium-server")
                .map(kind -> "offsets/" + kind + ".json")
                .flatMap(file -> StoredRelease.having(file).stream().map(release -> Arguments.of(release, file)));
    }

    @ParameterizedTest
    @MethodSource("restarts")
    void theTaskResumesAtTheRecordedPosition(StoredRelease release, String file) throws Exception {
        JsonNode facts = release.json(file);
        String name = facts.required("connector").asText();
        Map<String, Object> offset = StoredRelease.offset(facts.required("offsets"), name);
        String slot = facts.at("/server/registration/slot_name").asText(name);
        ServerSnapshot server = server(facts.required("server"), slot);
        Optional<LossDetector> detector =
                Optional.ofNullable(facts.get("kafka")).map(RecordedLogs::new).map(LossDetector::new);
        KafkaEvidence kafka = evidence(detector, server, offset);

        Decision decision = new Continuity(
                        name,
                        slot,
                        offset,
                        new DeliveredExtent().upTo(offset),
                        server,
                        kafka,
                        /* slotMayLead= */ false,
                        Optional.of(outline(facts.required("slot"))))
                .decide();

        assertThat(decision.position())
                .as(decision.toString())
                .isEqualTo(facts.required("resumedAt").asLong());
        assertThat(kafka.loss()).isEmpty();
        assertThat(decision).isInstanceOf(Decision.Resume.class);

        // Receipts began with 0.4.0, and a recovery voids them.
        boolean hasReceipt = release.minor() >= 4 && file.matches(".*/(row|quiet).json");
        if (hasReceipt) {
            assertThat(kafka.kafka()).isEqualTo(GapRule.Kafka.INTACT);
        }
        if (hasReceipt || file.contains("idle-partitions")) {
            assertEveryAcknowledgementIsKnown(facts.required("kafka"), detector.orElseThrow());
        }
    }

    /** A transaction's marker follows its last acknowledged record. The relay has also written to other topics. */
    private static void assertEveryAcknowledgementIsKnown(JsonNode kafka, LossDetector detector) {
        kafka.required("topics").forEachEntry((name, topic) -> {
            JsonNode ends = topic.required("ends");
            for (int partition = 0; partition < ends.size(); partition++) {
                if (name.matches(".*\\.event\\.(order|wide)")
                        && ends.get(partition).asLong() > 0) {
                    int number = partition;
                    assertThat(detector.marks())
                            .hasEntrySatisfying(
                                    name,
                                    marks -> assertThat(marks.partitions())
                                            .hasEntrySatisfying(
                                                    number,
                                                    mark -> assertThat(mark.end())
                                                            .isBetween(
                                                                    ends.get(number)
                                                                                    .asLong()
                                                                            - 1,
                                                                    ends.get(number)
                                                                            .asLong())));
                }
            }
        });
    }

    private static KafkaEvidence evidence(
            Optional<LossDetector> detector, ServerSnapshot server, Map<String, ?> offset) {
        return KafkaEvidence.read(
                detector, server.registration().flatMap(SlotRow::receipt), new ConnectorOffset(offset));
    }

    private ServerSnapshot server(JsonNode server, String slot) throws SQLException {
        JsonNode registration = server.required("registration");
        return new ServerSnapshot(
                new ServerHistory(
                        server.required("systemId").asText(),
                        server.required("timeline").asLong(),
                        Map.of(),
                        server.required("end").asLong()),
                /* standby= */ false,
                server.required("startedAt").asText(),
                server.required("nowMicros").asLong(),
                Optional.of(new ServerSnapshot.Slot(
                        server.required("confirmed").asLong(),
                        /* lost= */ false,
                        /* active= */ false,
                        server.required("restart").asLong())),
                registration.isNull() ? Optional.empty() : read(registration, slot),
                server.required("decoded").asBoolean(),
                registration.has("delivered_lsn"));
    }

    /** Reads the recorded row of {@code outbox_slot} as a task does. */
    private Optional<SlotRow> read(JsonNode row, String slot) throws SQLException {
        TestDatabase database = databases.create(PostgresVersion.PG18);
        database.apply(SqlScripts.bundled().only("10_roles.sql", "15_event_rules.sql", "20_outbox.sql"));
        // An upgrade fills the columns that the recorded row lacks.
        database.run(
                "INSERT INTO outbox_slot SELECT * FROM jsonb_populate_record(NULL::outbox_slot, '{\"compared_xid\": 0}' || $$%s$$::jsonb)"
                        .formatted(row));
        try (Connection connection = database.connect()) {
            return Optional.of(SlotRow.read(connection, "outbox_slot", Optional.empty(), slot)
                    .orElseThrow());
        }
    }

    private static SlotOutline outline(JsonNode messages) {
        Queue<SlotOutline.Mark> marks = new ArrayDeque<>();
        for (JsonNode each : messages) {
            ReplicationMessage message = new ReplicationMessage(
                    // A decoded message lacks the 25 bytes of the stream's header.
                    HexFormat.of()
                            .parseHex("00".repeat(25) + each.required("data").asText()));
            if (message.kind() == ReplicationMessage.Kind.BEGIN) {
                ReplicationMessage.Transaction begun = message.begin();
                marks.add(new SlotOutline.Begin(begun.commitStart(), begun.id(), begun.commitMicros()));
            } else if (message.kind() == ReplicationMessage.Kind.COMMIT
                    || !message.logicalMessage().transactional()) {
                marks.add(new SlotOutline.End(each.required("lsn").asLong()));
            }
        }
        return upTo -> Optional.ofNullable(marks.poll());
    }
}
