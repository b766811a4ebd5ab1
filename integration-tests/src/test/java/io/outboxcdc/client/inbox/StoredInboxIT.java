package io.outboxcdc.client.inbox;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.sql.fixture.Databases;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.stored.StoredRecord;
import io.outboxcdc.it.stored.StoredRelease;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.postgresql.ds.PGSimpleDataSource;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** The client continues from the claims, messages and checkpoints of each release's consumer. */
@Tag("ci")
class StoredInboxIT {

    static final List<StoredRelease> RELEASES = StoredRelease.having("database");

    private static final Inbox INBOX = Inbox.of("billing");

    @RegisterExtension
    final Databases databases = new Databases();

    @ParameterizedTest
    @FieldSource("RELEASES")
    void claimsHoldAndStoredMessagesAreHandledAsTheyWereReceived(StoredRelease release) throws Exception {
        TestDatabase database = databases.create(PostgresVersion.PG18);
        release.restore("database", database::connect);
        database.apply();

        try (Connection connection = database.connect()) {
            connection.setAutoCommit(false);
            assertThat(INBOX.claimAll(connection, List.of(release.event("delivered"), "new")))
                    .containsExactly("new");
        }
        assertThat(retryParked(database))
                .isEqualTo(release.records("records.json").stream()
                        .filter(record -> record.key().equals("parked"))
                        .toList())
                .hasSize(2);
        if (release.minor() >= 4) {
            assertCheckpointsMatch(release, database);
        }
        if (release.minor() >= 12) {
            assertASequenceIdIsClaimedForItsTopicOnly(release, database);
        }
    }

    private static void assertASequenceIdIsClaimedForItsTopicOnly(StoredRelease release, TestDatabase database)
            throws Exception {
        List<String> topics = new ArrayList<>();
        InboxReceiver receiver = InboxReceiver.of(
                source(database),
                Inbox.of("shipping"),
                RetryPolicy.forever(),
                (_, message) -> topics.add(message.topic()));

        receiver.receive(StoredRecord.withId("orders", "42"));
        receiver.receive(StoredRecord.withId("returns", "42"));

        assertThat(topics).containsExactly("returns");

        // An earlier claim has no lanes, and stands for every key.
        receiver.receive(StoredRecord.withId("orders", "42", "another key"));
        assertThat(topics.contains("orders")).isEqualTo(release.minor() >= 13);
    }

    private static PGSimpleDataSource source(TestDatabase database) {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(database.url("postgres"));
        return source;
    }

    private static List<StoredRecord> retryParked(TestDatabase database) throws Exception {
        Outboxctl.run(Map.of("JDBC_URL", database.url("postgres")), "inbox", "retry", "--all", "--yes")
                .expect(0);
        List<StoredRecord> handled = new ArrayList<>();
        InboxReceiver receiver = InboxReceiver.of(
                source(database),
                INBOX,
                RetryPolicy.forever(),
                (connection, message) -> handled.add(asRecord(message)));
        boolean due = true;
        while (due) {
            due = receiver.retryDue();
        }
        return handled;
    }

    /** The metadata of each committed offset names a range of {@code inbox_offset}, whose loss the consumer would notice. */
    private static void assertCheckpointsMatch(StoredRelease release, TestDatabase database) throws Exception {
        List<JsonNode> offsets = release.json("groups.json")
                .valueStream()
                .filter(offset -> offset.path("group").asText().equals("billing")
                        && offset.path("offset").asLong() > 0)
                .toList();
        assertThat(offsets).isNotEmpty();
        for (JsonNode offset : offsets) {
            TopicPartition partition = new TopicPartition(
                    offset.path("topic").asText(), offset.path("partition").asInt());
            Checkpoint checkpoint = new CheckpointMetadata(INBOX)
                    .read(
                            partition,
                            new OffsetAndMetadata(
                                    offset.path("offset").asLong(),
                                    offset.path("metadata").asText()))
                    .orElseThrow();
            List<OffsetRange> ranges = database
                    .query(
                            "SELECT concat_ws(' ', range_id, first_offset, next_offset) FROM inbox_offset WHERE record_partition = "
                                    + partition.partition())
                    .stream()
                    .map(row -> row.split(" ", -1))
                    .map(row ->
                            new OffsetRange(UUID.fromString(row[0]), Long.parseLong(row[1]), Long.parseLong(row[2])))
                    .toList();

            assertThat(checkpoint.lostFrom(ranges)).isEmpty();
            assertThat(checkpoint.lostFrom(List.of())).hasValue(0);
        }
    }

    private static StoredRecord asRecord(InboxMessage message) {
        return new StoredRecord(
                message.topic(),
                message.partition(),
                message.offset(),
                message.time().toEpochMilli(),
                message.keyText().orElseThrow(),
                message.valueText().orElseThrow(),
                message.headers().stream()
                        .map(header -> header.name() + "=" + new String(Objects.requireNonNull(header.value()), UTF_8))
                        .toList());
    }
}
