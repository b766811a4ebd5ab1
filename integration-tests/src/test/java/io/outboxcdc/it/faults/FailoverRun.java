package io.outboxcdc.it.faults;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.delivery.ledger.Ledger;
import io.outboxcdc.demo.run.EventReader;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.stack.OutboxPipeline;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A pipeline on a cluster that can lose commits. What the writers were told then proves nothing, so Kafka is compared
 * with the rows of the final primary. Nothing here restarts a task.
 */
final class FailoverRun implements AutoCloseable {

    private final DatabaseCluster cluster;
    private final FaultStack stack;
    private final Profile profile;
    private final Queue<UUID> arrived = new ConcurrentLinkedQueue<>();
    private final EventReader reader;
    private final SlotMonitor monitor;
    private final Path folder;

    FailoverRun(DatabaseCluster cluster, Profile profile, Path folder) throws Exception {
        this.folder = folder;
        this.cluster = cluster;
        this.profile = profile;
        this.stack = FaultStack.startOn(cluster.address(), profile);
        this.reader = EventReader.start(
                stack.stack().bootstrapServers(),
                event -> event.id()
                        .filter(id -> event.deadLetterReason().isEmpty())
                        .ifPresent(arrived::add));
        this.monitor = TrialMonitor.start(
                folder,
                cluster.address(),
                stack.stack().connectUrl(),
                "database.shop.user=outbox_monitor",
                "action.restart=off");
    }

    FaultStack stack() {
        return stack;
    }

    Load load() throws SQLException {
        return Load.start(cluster.address(), new Ledger(), new FlowWatch(), 50, 1);
    }

    /** Commits the events of a new aggregate, one per transaction. */
    List<UUID> write(int events) throws SQLException {
        String aggregate = UUID.randomUUID().toString();
        stack.execute("""
                DO $$ BEGIN FOR n IN 1..%d LOOP
                    SET LOCAL synchronous_commit = off;
                    INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload)
                    VALUES (gen_random_uuid(), 'order', '%s', 'Changed', jsonb_build_object('version', n));
                    COMMIT;
                END LOOP; END $$""".formatted(events, aggregate));
        return rowsByAggregate().get(aggregate);
    }

    /** Also waits for the last of them. */
    List<UUID> deliver(int events) throws SQLException {
        List<UUID> ids = write(events);
        await("delivery")
                .atMost(DatabaseCluster.SOON)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> {
                    stack.stack().connect().status(OutboxPipeline.CONNECTOR).ifPresent(ReportedState::throwIfFailed);
                    return arrived.contains(ids.get(events - 1));
                });
        return ids;
    }

    /** Kills the primary once Kafka has 300 events that the standby lacks, and writes past the stored offset. */
    void failOverToALaggingStandby() throws Exception {
        // Retention compares the slot with what it saw on the former primary.
        stack.execute("SELECT outbox_delete_old()");
        deliver(1);
        String now = stack.text("SELECT pg_current_wal_lsn()");
        DatabaseCluster.awaitTrue(cluster.standby(), "SELECT pg_last_wal_replay_lsn() >= '" + now + "'");
        cluster.freezeReplication();
        deliver(300);
        stack.awaitConfirmed();
        cluster.failOver();
        deliver(2000);
    }

    /** Returns the events that only Kafka has. At least once, the first deliveries must be in order. */
    Set<UUID> assertEveryRowArrivedInOrder() throws Exception {
        deliver(1);
        stack.awaitConfirmed();
        assertThat(reader.awaitCaughtUp(DatabaseCluster.SOON)).isTrue();
        Map<String, List<UUID>> rows = rowsByAggregate();
        Set<UUID> distinct = new LinkedHashSet<>(arrived);
        assertThat(rows.values().stream()
                        .flatMap(List::stream)
                        .filter(id -> !distinct.contains(id))
                        .count())
                .as("rows that are not in Kafka")
                .isZero();
        if (profile == Profile.EXACTLY_ONCE) {
            assertThat(arrived.size() - distinct.size()).as("duplicates").isZero();
        }
        rows.forEach((aggregate, ids) -> {
            assertThat(distinct.stream().filter(Set.copyOf(ids)::contains).toList())
                    .as(aggregate)
                    .isEqualTo(ids);
            ids.forEach(distinct::remove);
        });
        return distinct;
    }

    /** The tools report these events, and no gap. */
    void assertReported(Set<UUID> abandoned) throws Exception {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(TestMonitors.page(monitor.url(), "/api/detail"))
                        .contains("\"state\":\"OK\"", "HISTORY_DIVERGED")
                        .doesNotContain("OutboxOffset"));
        stack.execute("SELECT outbox_delete_old()");
        assertThat(stack.text("SELECT owes_events FROM outbox_slot")).isEqualTo("f");
        assertThat(outboxctl("status")).contains("[HISTORY_DIVERGED]").doesNotContain("OFFSET_");
        assertThat(outboxctl("doctor")).contains("[HISTORY_DIVERGED]", "Errors: 0.");

        Path json = folder.resolve("verify.json");
        List<String> ids = abandoned.stream().map(UUID::toString).toList();
        assertThat(outboxctl("verify", "--at-least-once", "--json=" + json)).contains(ids);
        JsonNode report = new ObjectMapper().readTree(json.toFile());
        assertThat(report.path("verdict").asText()).isEqualTo("clean");
        assertThat(report.path("abandoned").findValuesAsText("id")).containsExactlyInAnyOrderElementsOf(ids);
    }

    String outboxctl(String... arguments) {
        return outboxctl(
                cluster,
                Map.of(
                        "CONNECT_URL",
                        stack.stack().connectUrl().toString(),
                        "KAFKA_BOOTSTRAP_SERVERS",
                        stack.stack().bootstrapServers()),
                arguments);
    }

    /** Everything that the command prints, run with the monitor's login. */
    static String outboxctl(DatabaseCluster cluster, Map<String, String> variables, String... arguments) {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put(
                "JDBC_URL",
                "postgresql://outbox_monitor@127.0.0.1:" + cluster.address().port() + "/postgres");
        return Outboxctl.run(environment, arguments).text();
    }

    private Map<String, List<UUID>> rowsByAggregate() throws SQLException {
        try (Connection connection = cluster.address().connect()) {
            return Sql.list(
                            connection,
                            "SELECT aggregate_id, id FROM outbox ORDER BY (payload::jsonb ->> 'version')::int, pg_xact_commit_timestamp(xmin)",
                            row -> Map.entry(row.getString(1), row.getObject(2, UUID.class)))
                    .stream()
                    .collect(groupingBy(Map.Entry::getKey, mapping(Map.Entry::getValue, toList())));
        }
    }

    @Override
    public void close() {
        monitor.close();
        reader.close();
        stack.close();
    }
}
