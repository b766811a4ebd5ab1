package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.delivery.rule.TopicCleanup.Compaction;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.sql.fixture.AuditedDatabase;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.MemoryTopics;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.operations.recovery.Rehearsal;
import io.outboxcdc.operations.recovery.selection.AbsencePolicy;
import io.outboxcdc.operations.recovery.selection.Selected.RemovedCounts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.Connection;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

/** A row that Kafka lacks is skipped only if commit timestamps prove that it was delivered. */
@Tag("full")
class RedeliveryOfRemovedRecordsIT extends EachPostgresVersion {
    /** Aggregate b commits once, then aggregate a three times. Kafka has only the second event of a. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # commit timestamps, compaction, expired, stopped at the gap, publication changed since, delivered, uncertain, replayed
            on,  OFF,     false, true,  false, 0, 0, 4
            on,  ON,      false, true,  false, 2, 0, 1
            on,  OFF,     true,  true,  false, 2, 1, 1
            on,  OFF,     true,  true,  true,  0, 3, 4
            on,  UNKNOWN, false, true,  false, 0, 1, 4
            on,  ON,      false, false, false, 0, 1, 4
            off, ON,      false, true,  false, 0, 1, 4
            off, OFF,     true,  true,  false, 0, 3, 4
            """)
    void theEvidenceDecides(
            String commitTimes,
            Compaction compaction,
            boolean expired,
            boolean contiguous,
            boolean republished,
            long delivered,
            long uncertain,
            long replayed)
            throws Exception {
        TestDatabase shop = databases.create(
                version,
                Map.of("wal_level", "logical", "synchronous_commit", "on", "track_commit_timestamp", commitTimes));
        shop.apply();
        for (String values : List.of("'b', '1'", "'a', '1'", "'a', '2'", "'a', '3'")) {
            shop.run("INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('order', " + values + ")");
        }
        if (republished) {
            shop.run("ALTER PUBLICATION outbox SET (publish = 'insert')");
        }
        // An offset whose time is too late must not vouch for the last event.
        Optional<Instant> later = Optional.of(Instant.now().plusSeconds(60));
        MemoryTopics kafka = new MemoryTopics();
        MemoryTopics.Topic topic = kafka.topic(AuditedDatabase.ORDERS);
        topic.end = expired ? 2 : 0;
        topic.expire();
        topic.settings.clear();
        if (compaction != Compaction.UNKNOWN) {
            topic.settings.put("cleanup.policy", compaction == Compaction.ON ? "compact" : "delete");
        }
        kafka.publish(AuditedDatabase.ORDERS, shop.query("SELECT id FROM outbox WHERE payload::text = '2'"));
        try (Connection connection = shop.connect()) {
            Rehearsal plan = kafka.rehearse(
                    connection,
                    ConnectorVariant.shipped("outbox-connector.json"),
                    new AbsencePolicy(AbsencePolicy.Mode.MANUAL, later, contiguous));

            assertThat(plan.removed()).isEqualTo(new RemovedCounts(delivered, uncertain));
            assertThat(plan.events()).isEqualTo(replayed);
        }
    }
}
