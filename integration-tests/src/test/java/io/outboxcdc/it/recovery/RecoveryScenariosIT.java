package io.outboxcdc.it.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.NumberedLoad;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** {@code slot recover}, by hand and as a service, in both delivery modes. Results are read from Kafka. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ParameterizedClass(name = "exactly.once.source.support={0}")
@ValueSource(strings = {"enabled", "disabled"})
@SuppressWarnings("NullAway.Init")
class RecoveryScenariosIT {
    private static final String NAME = "outbox";
    private static final Duration SOON = Duration.ofMinutes(2);

    @Parameter
    String exactlyOnce;

    private final List<Outboxctl> services = new ArrayList<>();
    private OutboxPipeline pipeline;
    private ConnectClient connect;
    private OutboxTable outbox;
    private Topics topics;

    @BeforeParameterizedClassInvocation
    void start() throws SQLException {
        pipeline = TestStacks.startWithoutConnector(TestHome.options()
                .withWorkerSettings(Map.of("exactly.once.source.support", exactlyOnce))
                .withBrokerSettings(Map.of("log.cleaner.backoff.ms", "500"), Map.of()));
        connect = pipeline.stack().connect();
        outbox = new OutboxTable(pipeline.stack().postgres());
        topics = new Topics(pipeline.stack().bootstrapServers());
        outbox.execute("CREATE ROLE recovery LOGIN REPLICATION PASSWORD 'recovery' IN ROLE outbox_owner");
        outbox.execute("ALTER ROLE recovery SET synchronous_commit = off");
        connect.put(
                NAME,
                ConnectorVariant.json(ConnectorVariant.shipped(
                        exactlyOnce.equals("enabled")
                                ? "outbox-connector.json"
                                : "outbox-connector-at-least-once.json")));
    }

    @AfterParameterizedClassInvocation
    void stop() {
        topics.close();
        pipeline.close();
    }

    @AfterEach
    void cleanUp() throws Exception {
        outbox.execute("DELETE FROM outbox");
        outbox.passDeletions();
        for (Outboxctl service : services) {
            service.signal("TERM");
            service.expect(0, SOON);
        }
        services.clear();
    }

    @Test
    void aFailedTaskKeepsItsSlotAndTheDeletedRowsInIt() throws Exception {
        List<UUID> all = new ArrayList<>(List.of(delivered("login")));
        stopConnector();
        outbox.execute("ALTER ROLE outbox_cdc NOLOGIN");
        resumeUntilFailed();
        for (int n = 0; n < 20; n++) {
            all.add(outbox.insert(OutboxRow.of("login")));
        }
        outbox.execute("DELETE FROM outbox WHERE id <> '" + all.get(0) + "'");

        assertThat(recover(1, "--yes").errors()).contains("outbox_cdc");
        outbox.execute("ALTER ROLE outbox_cdc LOGIN");
        assertThat(json("--yes").path("action").asText()).isEqualTo("restart");

        all.add(delivered("login"));
        assertThat(topics.idsOf("outbox.event.login")).isEqualTo(all);
    }

    @Test
    void aSlotWithAGapStillDeliversItsDeletedRows() throws Exception {
        UUID before = delivered("gap");
        stopConnector();
        UUID skipped = outbox.insert(OutboxRow.of("gap"));
        advanceSlot();
        UUID deleted = outbox.insert(OutboxRow.of("gap").key("other"));
        outbox.execute("DELETE FROM outbox WHERE id = '" + deleted + "'");

        assertThat(recover(1, "--yes").errors()).contains("--accept-loss");
        assertThat(json("--yes --accept-loss").path("action").asText()).isEqualTo("replay");

        assertThat(topics.idsOf("outbox.event.gap")).containsExactlyInAnyOrder(before, skipped, deleted);
    }

    @Test
    void aGapUnderAsynchronousLoadIsRepairedOnceAndInOrder() throws Exception {
        try (NumberedLoad load = new NumberedLoad(login(), "load")) {
            load.awaitProgress();
            stopConnector();
            load.awaitProgress();
            advanceSlot();

            recover(0, "--yes");

            load.assertDelivered(topics);
        }
    }

    @Test
    void compactedEventsAreReplayedOnlyOnRequest() throws Exception {
        String topic = "outbox.event.compacted";
        TestKafka.of(pipeline.stack())
                .createTopic(
                        topic,
                        Map.of("cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0"));
        outbox.execute(
                "INSERT INTO outbox (aggregate_type, aggregate_id, payload) SELECT 'compacted', n % 10, '{}' FROM generate_series(1, 2000) n");
        await().atMost(SOON).until(() -> {
            // Rolls the segment.
            delivered("compacted");
            return topics.records(topic).size() < 100;
        });
        dropSlot();
        List<UUID> missing = new ArrayList<>();
        for (int key = 0; key < 10; key++) {
            missing.add(outbox.insert(OutboxRow.of("compacted").key(String.valueOf(key))));
        }

        assertThat(json("--dry-run --removed-records=replay").path("planned").asInt())
                .isGreaterThanOrEqualTo(2010);
        assertThat(recover(0, "--yes --output=json").output()).contains("\"replayed\":10,");

        assertThat(topics.idsOf(topic)).endsWith(missing.toArray(UUID[]::new));
    }

    @Test
    void expiredEventsWithoutProofOfDeliveryNeedConsent() throws Exception {
        UUID expired = delivered("expired");
        ConsumerRecord<byte[], byte[]> record = topics.await("outbox.event.expired", expired, SOON);
        dropSlot();
        TestKafka.of(pipeline.stack()).deleteRecordsBefore(record.topic(), record.partition(), -1);
        // The offset proves nothing about rows from before a change of the publication.
        outbox.execute("ALTER PUBLICATION outbox SET (publish = 'insert')");
        UUID missing = outbox.insert(OutboxRow.of("expired"));

        assertThat(recover(1, "--yes --accept-loss").errors()).contains("--removed-records");
        assertThat(json("--dry-run --removed-records=skip").path("planned").asInt())
                .isOne();
        recover(0, "--yes --removed-records=replay");

        assertThat(topics.idsOf("outbox.event.expired")).containsExactly(expired, missing);
    }

    @Test
    void theServiceWaitsForTheOperatorAndAnotherInstanceCompletesItsRecovery() throws Exception {
        UUID before = delivered("watched");
        dropSlot();
        UUID missing = outbox.insert(OutboxRow.of("watched"));
        outbox.execute("ALTER PUBLICATION outbox SET (publish = 'update')");
        Outboxctl first = watch();
        first.awaitLine("WAITING.*stopped", SOON);
        resumeUntilFailed();
        first.awaitLine("WAITING.*does not deliver", SOON);
        assertThat(outbox.text("SELECT count(*) FROM pg_replication_slots")).isEqualTo("0");

        try (Connection writer = login().connect();
                Statement statement = writer.createStatement()) {
            // Holds the recovery after it has stopped the connector.
            statement.execute("BEGIN; SELECT pg_current_xact_id()");
            outbox.execute("ALTER PUBLICATION outbox SET (publish = 'insert')");
            first.awaitLine("RECOVERING.*open transactions", SOON);
            watch().awaitLine("WAITING.*instance", SOON);
            services.remove(first);
            first.signal("KILL");
            first.awaitExit(SOON);
        }

        UUID after = delivered("watched");
        assertThat(topics.idsOf("outbox.event.watched")).containsExactly(before, missing, after);
        services.get(0).awaitLine("STREAMING", SOON);
        stopConnector();
        services.get(0).awaitLine("WAITING.*stopped", SOON);
        connect.resume(NAME);
    }

    private Outboxctl watch() throws IOException {
        Outboxctl service = Outboxctl.spawn(environment(), "slot", "recover", "--watch", "--interval=500ms");
        services.add(service);
        return service;
    }

    private CommandResult recover(int exitCode, String options) throws Exception {
        return Outboxctl.startWith(environment(), ("slot recover " + options).split(" "))
                .expect(exitCode, SOON);
    }

    private JsonNode json(String options) throws Exception {
        return recover(0, options + " --output=json").json();
    }

    private Map<String, String> environment() {
        return TestStacks.environment(pipeline.stack(), login().jdbcUrl());
    }

    /** Has only the documented privileges. */
    private PostgresAddress login() {
        PostgresAddress admin = pipeline.stack().postgres();
        return new PostgresAddress(admin.host(), admin.port(), admin.database(), "recovery", "recovery");
    }

    private UUID delivered(String type) throws SQLException {
        UUID id = outbox.insert(OutboxRow.of(type));
        topics.await("outbox.event." + type, id, SOON);
        return id;
    }

    private void stopConnector() throws SQLException {
        outbox.awaitConfirmed(SOON);
        connect.stop(NAME);
        await().atMost(SOON).until(outbox::slotIsFree);
    }

    private void resumeUntilFailed() {
        connect.resume(NAME);
        await().atMost(SOON).until(() -> connect.status(NAME).toString().contains("FAILED"));
    }

    private void dropSlot() throws SQLException {
        stopConnector();
        outbox.execute("SELECT pg_drop_replication_slot('outbox')");
    }

    private void advanceSlot() throws SQLException {
        outbox.execute("SELECT pg_replication_slot_advance('outbox', pg_current_wal_flush_lsn())");
    }
}
