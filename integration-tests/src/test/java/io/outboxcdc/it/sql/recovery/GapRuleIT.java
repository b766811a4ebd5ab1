package io.outboxcdc.it.sql.recovery;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.snapshot.mode.NoDataSnapshotter;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.pipeline.connect.offset.OffsetCheck;
import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistrations;
import io.outboxcdc.router.internal.connector.acks.Logs;
import io.outboxcdc.router.internal.connector.acks.LossDetector;
import io.outboxcdc.router.internal.connector.continuity.ContinuityGuard;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Jdbc;
import io.outboxcdc.sql.internal.task.Lsn;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** One table of cases checks that the task, the tools and the retention SQL agree about what is a gap. */
class GapRuleIT extends EachPostgresVersion {

    private static final String REGISTRY = "SELECT r::text FROM outbox_slot r";

    /** A cluster with one partition. The receipts say that cluster A acknowledged it up to offset 10. */
    private record Cluster(String id, long end) implements Logs {
        @Override
        public Optional<String> clusterId(Duration timeout) {
            return Optional.of(id);
        }

        @Override
        public Map<String, Optional<String>> topicIds(Set<String> topics, Duration timeout) {
            return Map.of("events", Optional.of("id"));
        }

        @Override
        public Map<TopicPartition, End> ends(Set<TopicPartition> partitions, Duration timeout) {
            return Map.of(new TopicPartition("events", 0), new End(end, 0));
        }

        @Override
        public Map<TopicPartition, Long> confirmedEnds(Set<TopicPartition> partitions, Duration timeout) {
            return Map.of(new TopicPartition("events", 0), end);
        }

        @Override
        public Optional<Long> start(TopicPartition partition, Duration timeout) {
            return Optional.of(0L);
        }

        @Override
        public Map<TopicPartition, Long> surviving(Map<TopicPartition, End> earlier, Duration timeout) {
            throw new AssertionError("The leader has not changed");
        }
    }

    /**
     * Positions are relative to the slot, which has advanced since its registration. Retention may wait without a gap. It runs with
     * one only if the receipt shows that another connector has delivered the events, so that this task is a stray copy.
     */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # offset, recorded, by,     exactly-once, cluster, end, allowance,                      gap,   retention runs
              0,   0, outbox, true,  A, 10, '',                                  false, true
              0,  -8, outbox, true,  A, 10, '',                                  false, false
              0,   0, other,  true,  A, 10, '',                                  false, true
              0,   0, ,       true,  A, 10, '',                                  false, true
              0,   0, outbox, true,  A,  9, '',                                  true,  false
             -8,  -8, outbox, false, A, 10, '',                                  true,  false
             -8,   0, outbox, true,  A, 10, '',                                  true,  false
             -8,   0, outbox, false, A, 10, '',                                  false, true
             -8,   0, outbox, false, A,  9, '',                                  true,  false
             -8,   0, other,  false, A, 10, '',                                  true,  true
             -8,   0, ,       false, A, 10, '',                                  true,  false
             -8,  -8, outbox, true,  A, 10, lsn.flush.mode=connector_and_driver, false, false
             -8,  -8, outbox, true,  A, 10, offset.mismatch.strategy=trust_slot, false, false
             -8,  -8, outbox, true,  A, 10, offset of Debezium 3.2,              false, false
             -8,   0, outbox, true,  A,  9, offset.mismatch.strategy=trust_slot, true,  false
               ,   0, outbox, true,  A, 10, '',                                  false, true
               ,  -8, outbox, true,  A, 10, '',                                  true,  false
               ,  -8, outbox, true,  A, 10, slot advance,                        false, false
               ,   0, outbox, true,  A,  9, '',                                  true,  false
               ,   0, other,  true,  A, 10, '',                                  true,  true
               ,   0, ,       true,  A, 10, '',                                  true,  false
            """)
    void allThreeAgree(
            Long stored,
            long recorded,
            String by,
            boolean exactlyOnce,
            String cluster,
            long end,
            String allowance,
            boolean gap,
            boolean retention)
            throws Exception {
        database.apply();
        database.run(Events.INSERT, "ALTER DATABASE " + database.name() + " SET default_transaction_read_only = on");
        try {
            new Upkeep(database).confirmAll();
            Lsn slot = Lsn.parse(
                    database.one("SELECT confirmed_flush_lsn FROM pg_replication_slots WHERE slot_name = 'outbox'"));
            record(new Lsn(slot.position() + recorded), by, exactlyOnce);
            Map<String, String> settings = settings();
            Map<String, Object> offset = new HashMap<>();
            if (stored != null) {
                Set.of("lsn", "lsn_proc", "lsn_commit").forEach(key -> offset.put(key, slot.position() + stored));
            }
            switch (allowance) {
                case "" -> {}
                case "offset of Debezium 3.2" -> offset.put("outbox_slot_may_lead", true);
                case "slot advance" ->
                    database.run(
                            "INSERT INTO outbox_slot_log (action, slot_name, to_lsn, lost) VALUES ('advance', 'outbox', '"
                                    + slot + "', '')");
                default -> settings.put(allowance.split("=", -1)[0], allowance.split("=", -1)[1]);
            }

            assertThat(taskFails(settings, offset, new Cluster(cluster, end)))
                    .as("task")
                    .isEqualTo(gap);
            assertThat(taskFails(settings, offset, new Cluster(cluster, 99)))
                    .as("restarted task")
                    .isEqualTo(gap);
            assertThat(toolsFindGap(settings, offset, slot)).as("tools").isEqualTo(gap);
            assertThat(database.one("SELECT outbox_slots_behind('" + slot + "') IS NULL"))
                    .as("retention")
                    .isEqualTo(retention ? "t" : "f");
        } finally {
            database.run("ALTER DATABASE " + database.name() + " RESET ALL");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWorkerOfAnotherKafkaClusterNamesBothAndWritesNothing(boolean hasOffset) throws Exception {
        database.apply();
        database.run(Events.INSERT);
        new Upkeep(database).confirmAll();
        Lsn slot = Lsn.parse(
                database.one("SELECT confirmed_flush_lsn FROM pg_replication_slots WHERE slot_name = 'outbox'"));
        record(slot, "outbox", true);
        database.run(Events.INSERT);
        Configuration config = Configuration.from(settings());
        String registry = database.one(REGISTRY);
        Map<String, ?> offset = hasOffset ? Map.of("lsn_commit", slot.position()) : Map.of();
        ContinuityGuard staging = new ContinuityGuard();
        staging.deliverTo(Optional.of(new LossDetector(new Cluster("B", 10))), Optional.empty(), true);

        assertThatThrownBy(() -> staging.start(
                        config, new PostgresConnectorConfig(config), new NoDataSnapshotter(), () -> offset, Map.of()))
                .hasMessageContainingAll(
                        "OFFSET_GAP", "cluster A", "cluster B", "database.hostname", "bootstrap.servers");

        assertThat(database.insertsInSlot()).isEqualTo(1);
        assertThat(taskFails(settings(), Map.of("lsn_commit", slot.position()), new Cluster("A", 10)))
                .isFalse();
        assertThat(database.one(REGISTRY)).isEqualTo(registry);

        database.run("SELECT pg_drop_replication_slot('outbox')");
        assertThatThrownBy(() -> staging.start(
                        config, new PostgresConnectorConfig(config), new NoDataSnapshotter(), () -> offset, Map.of()))
                .hasMessageStartingWith("SLOT_MISSING:");
        assertThat(database.one(REGISTRY)).isEqualTo(registry);
    }

    @Test
    void aLockedRegistryDelaysTheFailureUntilRetentionIsSuspended() throws Exception {
        database.apply();
        database.run("SELECT pg_drop_replication_slot('outbox')");
        Configuration config = Configuration.from(settings());
        ThrowingCallable start = () -> new ContinuityGuard()
                .start(config, new PostgresConnectorConfig(config), new NoDataSnapshotter(), Map::of, Map.of());

        try (Connection maintenance = database.connect()) {
            maintenance.setAutoCommit(false);
            Jdbc.execute(maintenance, "SELECT FROM outbox_slot FOR UPDATE");
            assertThatThrownBy(start).isInstanceOf(RetriableException.class);
            maintenance.rollback();
        }

        assertThatThrownBy(start).hasMessageStartingWith("SLOT_MISSING:");
        assertThat(database.one("SELECT owes_events FROM outbox_slot")).isEqualTo("t");
    }

    /** Without a connector, as 0.3.0 recorded it. */
    private void record(Lsn position, String connector, boolean exactlyOnce) throws SQLException {
        database.run("UPDATE outbox_slot SET delivered_lsn = '" + position + "', delivered_at = clock_timestamp()");
        if (connector != null) {
            database.run("""
                    UPDATE outbox_slot SET receipt =
                    '{"connector": "%s", "cluster": "A", "lsn": "%s", "exactly_once": %s, "topics": {"events": "id 0:10:0:0"}}'""".formatted(connector, position, exactlyOnce));
        }
    }

    private Map<String, String> settings() {
        return new HashMap<>(Map.of(
                "name",
                "outbox",
                "topic.prefix",
                "outbox",
                "plugin.name",
                "pgoutput",
                "slot.name",
                "outbox",
                "publication.name",
                "outbox",
                "database.hostname",
                "localhost",
                "database.port",
                Integer.toString(database.port()),
                "database.dbname",
                database.name(),
                "database.user",
                "outbox_cdc"));
    }

    private static boolean taskFails(Map<String, String> settings, Map<String, ?> offset, Cluster kafka) {
        Configuration config = Configuration.from(settings);
        ContinuityGuard task = new ContinuityGuard();
        task.deliverTo(Optional.of(new LossDetector(kafka)), Optional.empty(), true);
        try {
            task.start(config, new PostgresConnectorConfig(config), new NoDataSnapshotter(), () -> offset, Map.of());
            return false;
        } catch (ConnectException e) {
            assertThat(e).hasMessageStartingWith("OFFSET_GAP:");
            return true;
        } finally {
            task.stop();
        }
    }

    private boolean toolsFindGap(Map<String, String> settings, Map<String, ?> offset, Lsn slot) throws SQLException {
        Optional<Lsn> at = Optional.of(new Lsn(slot.position()));
        try (Connection connection = database.connect()) {
            return new OffsetCheck(
                            "outbox",
                            Pipeline.of(settings),
                            Optional.of(new ReplicationSlot(
                                    "pgoutput", database.name(), Optional.empty(), "", false, false, false, at, at)),
                            SlotRegistrations.read(connection, TableName.parse("outbox"), "outbox"),
                            offset.isEmpty()
                                    ? Optional.empty()
                                    : Optional.of(ConnectReader.offset(new ObjectMapper().valueToTree(offset))),
                            new OffsetCheck.History("", 1, slot))
                    .gap()
                    .isPresent();
        }
    }
}
