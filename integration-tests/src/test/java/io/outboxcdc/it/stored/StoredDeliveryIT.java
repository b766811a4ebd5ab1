package io.outboxcdc.it.stored;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.sql.fixture.Databases;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.pipeline.binding.RecordedCluster;
import io.outboxcdc.pipeline.postgres.slot.ComparisonMark;
import io.outboxcdc.relay.core.BatchNote;
import io.outboxcdc.relay.database.Statements;
import io.outboxcdc.relay.database.TopicRecord;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

/** What a release has noted about its deliveries: the relay's batches, the audit's counts, kept rows, clusters and recoveries. */
@Tag("ci")
class StoredDeliveryIT {

    static final List<StoredRelease> RELEASES = StoredRelease.having("database");

    private static final List<TableName> OUTBOX = List.of(new TableName("public", "outbox"));
    private static final List<TableName> OWN = List.of(new TableName("app", "own"));

    @RegisterExtension
    final Databases databases = new Databases();

    @ParameterizedTest
    @FieldSource("RELEASES")
    void theNotesAreReadAfterAnUpgrade(StoredRelease release) throws Exception {
        TestDatabase database = databases.create(PostgresVersion.PG18);
        release.restore("database", database::connect);
        database.apply();

        assertThat(eventsOfUnmarkedBatches(release, database)).containsExactly(release.event("unmarked"));
        if (release.minor() >= 3) {
            assertThat(database.query("SELECT event_id FROM outbox_kept_row")).contains(release.event("letter"));
        }
        if (release.minor() >= 4) {
            // The count includes held events, which the first audit of 0.12.0 reaches back to.
            assertThat(database.one("SELECT max(missing) || ' ' || (max(verified) > 0) FROM outbox_audit_mark"))
                    .isEqualTo(release.minor() >= 12 ? "4 true" : "2 true");
            assertThat(database.query("SELECT event_id FROM outbox_audit_event WHERE state = 'accepted'"))
                    .isEqualTo(release.events("accepted"));
        }
        if (release.minor() >= 11) {
            assertClustersAndRecovery(release, database);
        }
        if (release.minor() >= 12) {
            assertRelayTopicsAndComparisons(release, database);
        }
        assertThat(database.one("SELECT require_audit FROM outbox_upkeep"))
                .isEqualTo(release.minor() >= 13 ? "f" : "t");
        assertThat(database.one("SELECT is_called FROM outbox_self_deleted"))
                .isEqualTo(release.minor() >= 13 ? "t" : "f");
        assertThat(database.one("SELECT outbox_deleted_events('outbox', false) IS NOT NULL"))
                .as("a dump cannot show that no event was deleted")
                .isEqualTo("t");
        try (Connection connection = database.connect()) {
            assertThat(new TopicRecord(new Statements(connection, OUTBOX.getFirst()))
                            .ends(Set.of("outbox.event.invoice")))
                    .hasSize(release.minor() >= 13 ? 1 : 0);
        }
    }

    /** A relay marks a batch's rows if its note directly follows the shard's last batch, and has the digest of their ids. */
    private static List<String> eventsOfUnmarkedBatches(StoredRelease release, TestDatabase database) throws Exception {
        List<String> unmarked = new ArrayList<>();
        for (JsonNode offset : release.json("groups.json")) {
            String group = offset.path("group").asText();
            if (group.startsWith("outbox-relay-")) {
                BatchNote note =
                        BatchNote.parse(offset.path("metadata").asText()).orElseThrow();
                List<String> ids = database.query(
                        "SELECT id FROM outbox WHERE seq = ANY (ARRAY%s) ORDER BY seq".formatted(note.seqs()));
                long marked = Long.parseLong(database.one(
                        "SELECT batch FROM outbox_shard WHERE shard = " + group.substring(group.lastIndexOf('-') + 1)));

                assertThat(note.digest()).isEqualTo(BatchNote.digest(ids));
                assertThat(note.number()).isBetween(marked, marked + 1);
                if (note.number() > marked) {
                    unmarked.addAll(ids);
                }
            }
        }
        return unmarked;
    }

    private static void assertClustersAndRecovery(StoredRelease release, TestDatabase database) throws Exception {
        String cluster =
                release.json("offsets/quiet.json").requiredAt("/kafka/cluster").asText();
        database.run(
                "DELETE FROM outbox_slot",
                "INSERT INTO outbox_slot SELECT * FROM jsonb_populate_record(NULL::outbox_slot, '{\"compared_xid\": 0}' || $$%s$$::jsonb)"
                        .formatted(release.json("moved-slot.json")));
        assertThat(recordedClusters(database)).as("the connector's").containsExactly(cluster, "next-cluster");
        database.run("ALTER TABLE outbox ALTER published_at DROP DEFAULT");
        assertThat(recordedClusters(database)).as("the relay's").containsExactly(cluster);

        String comment = Files.readString(release.file("row-type-comment.txt")).strip();
        database.run("COMMENT ON TYPE app.own IS $$" + comment + "$$");
        try (Connection connection = database.connect()) {
            assertThat(new ComparisonMark(connection, "own").read(OWN).recovered())
                    .isNotEmpty()
                    .isEqualTo(comment.lines().toList().getLast());
        }
    }

    /** A comparison names the transaction from which a change of the publication may have omitted rows. */
    private static void assertRelayTopicsAndComparisons(StoredRelease release, TestDatabase database) throws Exception {
        JsonNode facts = release.json("offsets/quiet.json");
        String topicId =
                facts.requiredAt("/kafka/topics/outbox.event.invoice/id").asText();
        String comment = Files.readString(release.file("row-type-comment.txt"));
        try (Connection connection = database.connect()) {
            assertThat(new TopicRecord(new Statements(connection, OUTBOX.getFirst())).entries())
                    .containsExactly(Map.entry("outbox.event.invoice", topicId));
            assertThat(new ComparisonMark(connection, "outbox").read(OUTBOX).before())
                    .contains(release.json("moved-slot.json")
                            .required("compared_xid")
                            .asLong());
            assertThat(new ComparisonMark(connection, "own").read(OWN).before())
                    .hasValueSatisfying(xid -> assertThat(comment).contains("before transaction " + xid + "\n"));
        }
        assertThat(new ConnectorOffset(StoredRelease.offset(facts.required("offsets"), "outbox")).publishedSince())
                .isPresent();
    }

    private static List<String> recordedClusters(TestDatabase database) throws SQLException {
        try (Connection connection = database.connect()) {
            return RecordedCluster.read(connection, List.of("outbox"), OUTBOX)
                    .orElseThrow()
                    .ids();
        }
    }
}
