package io.outboxcdc.it.sql;

import io.outboxcdc.operations.delivery.TopicCleanup;
import io.outboxcdc.operations.delivery.TopicCleanup.Compaction;
import io.outboxcdc.operations.slot.Rehearsal;
import io.outboxcdc.operations.slot.RemovedRecords;
import io.outboxcdc.operations.slot.SlotReplay;
import io.outboxcdc.operations.table.OutboxTables;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

/** A row that Kafka lacks is skipped only if commit timestamps prove that it was delivered. */
@Tag("ci")
class RedeliveryOfRemovedRecordsIT extends EachPostgresVersion {
    /** Aggregate b commits once, then aggregate a three times. Kafka has only the second event of a. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # commit timestamps, compaction, expired, stopped at the gap, delivered, uncertain, replayed
            on,  OFF,     false, true,  0, 0, 4
            on,  ON,      false, true,  2, 0, 1
            on,  OFF,     true,  true,  2, 1, 1
            on,  UNKNOWN, false, true,  0, 1, 4
            on,  ON,      false, false, 0, 1, 4
            off, ON,      false, true,  0, 1, 4
            off, OFF,     true,  true,  0, 3, 4
            """)
    void theEvidenceDecides(
            String commitTimes,
            Compaction compaction,
            boolean expired,
            boolean contiguous,
            long delivered,
            long uncertain,
            long replayed)
            throws SQLException {
        TestDatabase shop = databases.create(
                version,
                Map.of("wal_level", "logical", "synchronous_commit", "on", "track_commit_timestamp", commitTimes));
        shop.apply();
        for (String values : List.of("'b', '1'", "'a', '1'", "'a', '2'", "'a', '3'")) {
            shop.run("INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('order', " + values + ")");
        }
        // An offset whose time is too late must not vouch for the last event.
        Optional<Instant> later = Optional.of(Instant.now().plusSeconds(60));
        try (Connection connection = shop.connect();
                Statement statement = connection.createStatement()) {
            statement.execute(
                    "CREATE TEMPORARY TABLE arrived AS SELECT id::text, true AS delivered, true AS in_kafka, 0 AS replays, NULL AS letter_xact FROM outbox WHERE payload::text = '2'");
            SlotReplay redelivery =
                    new SlotReplay(connection, "outbox", 0, OutboxTables.of(Optional.empty()), Recovery.WRITE_PAUSE);
            redelivery.skip(new RemovedRecords(
                    Map.of("order", new TopicCleanup(compaction, later.filter(time -> expired))),
                    Map.of(),
                    later,
                    contiguous,
                    RemovedRecords.Mode.MANUAL));

            Rehearsal plan = redelivery.rehearse(Instant.EPOCH);

            assertThat(plan.removed()).isEqualTo(new RemovedRecords.Counts(delivered, uncertain));
            assertThat(plan.events()).isEqualTo(replayed);
        }
    }
}
