package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StartupProgress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.guides.StockConnector.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The stock column of the README's table of incidents. docs/internals/measurements.md names the tests of the other column. */
@Tag("full")
class StockIncidentsIT {

    private static final String NAME = "shop";
    private static final String SLOT = "debezium";
    private static final Duration QUIET = Duration.ofSeconds(5);
    private static final int OUTAGE_SEGMENTS = 20;

    private LocalStack stack;
    private Topics topics;
    private OutboxTable database;
    private StockConnector connector;

    @BeforeEach
    void startStreaming(@TempDir Path home) throws IOException, SQLException {
        SharedPipeline.stopIdle();
        StackOptions options =
                StackOptions.of(TestHome.path()).withWorkerSettings(Map.of("exactly.once.source.support", "disabled"));
        stack = LocalStack.start(options, StartupProgress.SILENT);
        topics = new Topics(stack.bootstrapServers());
        database = new OutboxTable(stack.postgres());
        // By default Debezium publishes all tables, and no table can be removed from such a publication.
        connector = StockConnector.start(stack, home, Map.of("publication.autocreate.mode", "filtered"));
        // The first event may be part of the snapshot.
        deliverOne();
        deliverOne();
    }

    @AfterEach
    void stop() {
        topics.close();
        stack.close();
    }

    @Test
    void anOversizedEventStopsTheOtherAggregatesToo() throws SQLException {
        connector.insert("repeat('x', 2000000)");

        awaitFailure("RecordTooLargeException");
        assertNotDelivered(connector.insert("Order", "'2'", "'a'"));
    }

    @Test
    void aDroppedSlotFailsTheTaskAndItsEventsAreNotDelivered() throws SQLException {
        await().atMost(SOON)
                .until(() ->
                        ConnectCalls.offsets(stack.connect(), NAME).orElse("").contains("lsn_proc"));
        stack.connect().stop(NAME);
        await().atMost(SOON).until(() -> !database.slotIsRead(SLOT));
        UUID missed = connector.insert("'a'");

        database.execute("SELECT pg_drop_replication_slot('" + SLOT + "')");
        stack.connect().resume(NAME);

        awaitFailure("no longer available on the server");
        assertNotDelivered(missed);
    }

    @Test
    void whileKafkaIsDownTheSlotRetainsAllWal() throws SQLException {
        // The local stack limits its slots, which PostgreSQL does not by default.
        database.execute("ALTER SYSTEM SET max_slot_wal_keep_size = -1");
        database.execute("SELECT pg_reload_conf()");
        // While Kafka runs, the slot releases the same WAL.
        String delivered = writeWal();
        await().atMost(SOON).until(() -> {
            deliverOne();
            database.execute("CHECKPOINT");
            return !retains(delivered);
        });

        stack.kafkaProcess().kill();
        String undelivered = writeWal();

        await().during(QUIET).atMost(SOON).until(() -> {
            connector.insert("'a'");
            database.execute("CHECKPOINT");
            return retains(undelivered);
        });
    }

    @Test
    void eventsAreSkippedWithoutAFailureWhileTheTableIsUnpublished() throws SQLException {
        database.execute("ALTER PUBLICATION dbz_publication DROP TABLE events");
        UUID skipped = connector.insert("'a'");
        database.execute("ALTER PUBLICATION dbz_publication ADD TABLE events");

        deliverOne();

        assertThat(topics.idsOf(TOPIC)).doesNotContain(skipped);
        assertThat(status()).matches(ReportedState::isRunning);
    }

    /** Returns the position of its start, which follows an event. */
    private String writeWal() throws SQLException {
        connector.insert("'a'");
        String start = database.walPosition();
        for (int segment = 0; segment < OUTAGE_SEGMENTS; segment++) {
            database.execute("SELECT pg_current_xact_id(), pg_switch_wal()");
            database.execute("CHECKPOINT");
        }
        return start;
    }

    private boolean retains(String position) throws SQLException {
        return database.number("""
                SELECT count(*) FROM pg_replication_slots
                WHERE slot_name = '%s' AND wal_status <> 'lost' AND restart_lsn <= '%s'""".formatted(SLOT, position)) == 1;
    }

    private void deliverOne() throws SQLException {
        topics.await(TOPIC, connector.insert("'a'"), SOON, () -> status().toString());
    }

    private void awaitFailure(String cause) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(status().tasks())
                        .anySatisfy(task -> assertThat(task.trace()).contains(cause)));
        assertThat(status()).matches(ReportedState::hasFailed);
    }

    private void assertNotDelivered(UUID event) {
        await().during(QUIET).atMost(SOON).until(() -> !topics.idsOf(TOPIC).contains(event));
    }

    private ReportedState status() {
        return stack.connect().status(NAME).orElse(ReportedState.ABSENT);
    }
}
