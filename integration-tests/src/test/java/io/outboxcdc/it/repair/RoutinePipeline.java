package io.outboxcdc.it.repair;

import io.outboxcdc.delivery.audit.Audit;
import io.outboxcdc.delivery.verify.KafkaTopicLog;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.stack.LocalStack;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

import static io.outboxcdc.it.fixture.ConnectorVariant.ROUTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** An audited pipeline of its own, whose rows all count as expired. The test runs the audit's rounds and retention. */
final class RoutinePipeline implements AutoCloseable {

    final RepairPipeline own;
    final RoutineKafka kafka;
    /** Every event that the test itself has read from its destination or as a dead letter. */
    final Set<String> seen = new HashSet<>();

    Predicate<String> acceptedFilters = filter -> false;

    private final Map<String, String> settings = new HashMap<>(
            Map.of("heartbeat.interval.ms", "300", ConnectorVariant.ROUTER + "on.invalid.event", "dead-letter"));
    private String prefix;
    private Audit audit;

    RoutinePipeline(LocalStack stack, String name, Layout layout) throws Exception {
        own = new RepairPipeline(stack, name, layout, Map.copyOf(settings));
        kafka = new RoutineKafka(stack.bootstrapServers());
        prefix = name + ".event.";
        audit = newAudit(true);
        awaitDelivery();
        round();
    }

    String topic(String type) {
        return prefix + type;
    }

    String letters() {
        return own.name + ".dead-letter";
    }

    /** Writes events, and waits until they are in Kafka. */
    List<String> deliver(String type, int count, String age) throws Exception {
        List<String> ids = write(type, count, age);
        awaitDelivery();
        await().atMost(RepairPipeline.SOON)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(50))
                .until(() -> {
                    List<String> found = kafka.ids(type.contains(" ") ? letters() : topic(type));
                    seen.addAll(found);
                    // The cleaner may already have removed all but the last event of a key.
                    return found.contains(ids.get(count - 1)) && (type.equals("state") || found.containsAll(ids));
                });
        return ids;
    }

    List<String> write(String type, int count, String age) throws SQLException {
        return Sql.texts(
                own.database,
                "INSERT INTO outbox (aggregate_type, aggregate_id, payload, created_at)"
                        + " SELECT ?, 'k' || n % 5, '{}', clock_timestamp() - ?::interval FROM generate_series(1, ?) n RETURNING id",
                type,
                age,
                count);
    }

    /** Writes events past the publication and its guard, without a trace in any position. */
    List<String> skip(String type, int count) throws SQLException {
        own.database.setAutoCommit(false);
        own.execute("SET LOCAL session_replication_role = replica; ALTER PUBLICATION " + own.name
                + " SET (publish = 'update')");
        List<String> ids = write(type, count, "0");
        own.execute("ALTER PUBLICATION " + own.name + " SET (publish = 'insert')");
        own.database.setAutoCommit(true);
        awaitDelivery();
        return ids;
    }

    void reroute(String newPrefix) throws SQLException {
        prefix = own.name + "." + newPrefix + ".";
        reconfigure(ROUTER + "route.topic.replacement", prefix + "${routedByValue}");
    }

    void reconfigure(String key, String value) throws SQLException {
        settings.put(key, value);
        own.reconfigure(Map.copyOf(settings));
    }

    void restartConnector() throws SQLException {
        own.stop(own.shards.get(0));
        own.stack.connect().resume(own.name);
        awaitDelivery();
    }

    /** An audit that does not {@code sweep} treats the table as a large one, and leaves backdated rows to the hourly scan. */
    void restartAudit(boolean sweep) {
        audit = newAudit(sweep);
    }

    void round() throws SQLException, InterruptedException {
        Pipeline deployed = Pipeline.of(
                new ConnectClient(own.stack.connectUrl(), Optional.empty(), Optional.empty(), RepairPipeline.SOON)
                        .config(own.name)
                        .orElseThrow());
        try (Connection connection = audit.connect()) {
            audit.round(
                    connection,
                    deployed,
                    acceptedFilters,
                    () -> new KafkaTopicLog(Map.of("bootstrap.servers", own.stack.bootstrapServers()), deployed));
        }
    }

    /** Runs rounds until all rows so far have been compared. */
    void audit() throws SQLException {
        long xid = Sql.number(own.database, "SELECT pg_current_xact_id()");
        await().atMost(RepairPipeline.SOON)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .until(() -> {
                    awaitDelivery();
                    round();
                    return Sql.isTrue(
                            own.database, "SELECT max(before_xid) > ? FROM outbox_cdc.outbox_audit_mark", xid);
                });
    }

    List<String> findings(String state) throws SQLException {
        return Sql.texts(own.database, "SELECT event_id FROM outbox_cdc.outbox_audit_event WHERE state = ?", state);
    }

    /** Runs retention until it has passed all rows so far, or is suspended. */
    void retention() throws Exception {
        long xid = Sql.number(own.database, "SELECT pg_current_xact_id()");
        if (own.layout == Layout.PARTITIONED && Sql.isTrue(own.database, "outbox_slots_behind(NULL) IS NULL")) {
            own.execute(RepairRetention.EXPIRE_PARTITION);
        }
        await().atMost(RepairPipeline.SOON)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .until(() -> {
                    if (Sql.isTrue(own.database, "outbox_slots_behind(NULL) IS NULL")) {
                        awaitDelivery();
                    }
                    own.execute("CALL outbox_cdc.outbox_maintain()");
                    return own.layout == Layout.PARTITIONED
                            || Sql.isTrue(
                                    own.database,
                                    "SELECT outbox_cdc.outbox_slots_behind(NULL) IS NOT NULL OR confirmed_before > ? FROM outbox_cdc.outbox_retention_mark",
                                    xid);
                });
    }

    @Override
    public void close() throws SQLException {
        try (own;
                kafka) {
            own.stack.connect().delete(own.name);
            await().atMost(RepairPipeline.SOON)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(
                                    Sql.texts(own.database, "SELECT pg_drop_replication_slot(?)::text", own.name))
                            .hasSize(1));
        }
    }

    private void awaitDelivery() throws SQLException {
        own.assertNoTaskFailed();
        own.awaitConfirmed(own.shards.get(0));
    }

    private Audit newAudit(boolean sweep) {
        return new Audit(
                new DatabaseAddress(PostgresUrl.parse(own.address.jdbcUrl(), Map.of())),
                own.name,
                sweep ? Audit.SMALL_TABLE_BYTES : 0);
    }
}
