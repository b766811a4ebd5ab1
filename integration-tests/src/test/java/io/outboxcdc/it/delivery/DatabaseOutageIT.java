package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** PostgreSQL refuses new connections while the replication stream stays up. */
@Tag("full")
class DatabaseOutageIT extends OperatedPipeline {
    @BeforeAll
    static void deploy() throws SQLException {
        outbox.dropAllChecks();
        deployWithDeadLetters();
    }

    @Test
    void anOversizedEventWaitsForTheDatabase() throws Exception {
        refuseConnections("brief", Duration.ZERO);
    }

    static void refuseConnections(String type, Duration outage) throws Exception {
        String topic = "outbox.event." + type;
        UUID first = delivered(OutboxRow.of(type).key("a"));
        UUID before = UUID.randomUUID();
        UUID oversized = UUID.randomUUID();
        UUID after = UUID.randomUUID();
        outbox.execute("ALTER ROLE outbox_cdc CONNECTION LIMIT 0");
        try {
            outbox.execute("""
                    INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) SELECT id::uuid, '%s', 'a', to_jsonb(repeat('x', size))
                    FROM (VALUES ('%s', 1), ('%s', 1100000), ('%s', 1)) AS event (id, size)""".formatted(type, before, oversized, after));
            topics.await(topic, before, SOON);
            await().atMost(SOON)
                    .until(() -> Files.readString(
                                    pipeline.stack().connectProcess().log())
                            .contains("from retention: FATAL: too many connections"));
            await().during(outage)
                    .atMost(SOON)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> topics.idsOf(topic).equals(List.of(first, before)));
        } finally {
            outbox.execute("ALTER ROLE outbox_cdc CONNECTION LIMIT -1");
        }

        topics.await(topic, after, SOON);
        topics.await("outbox.dead-letter", oversized, SOON);
        assertThat(topics.idsOf(topic)).containsExactly(first, before, after);
        assertThat(topics.idsOf("outbox.dead-letter")).containsExactly(oversized);
        assertThat(outbox.text("SELECT event_id FROM outbox_kept_row")).isEqualTo(oversized.toString());
    }
}
