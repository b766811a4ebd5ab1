package io.outboxcdc.it.repair;

import io.outboxcdc.delivery.audit.Audit;
import io.outboxcdc.delivery.verify.KafkaTopicLog;
import io.outboxcdc.it.fixture.RepairModel;
import io.outboxcdc.it.fixture.RepairModel.SlotState;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.sql.SqlScripts;

import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** With {@code -Drepair.audit=true}, audits a sequence between its steps. It is optional, because it also delays retention. */
final class RepairAudit {
    static final boolean ENABLED = Boolean.getBoolean("repair.audit");

    private final RepairPipeline pipeline;
    private final RepairModel model;
    private final Audit audit;

    /** An interrupted recovery has moved the slot past these events, so they are missing until it is repeated. */
    private final Set<String> skipped = new HashSet<>();

    RepairAudit(RepairPipeline pipeline, RepairModel model) throws SQLException {
        this.pipeline = pipeline;
        this.model = model;
        this.audit = new Audit(
                new DatabaseAddress(PostgresUrl.parse(pipeline.address.jdbcUrl(), Map.of())),
                pipeline.name,
                Audit.SMALL_TABLE_BYTES);
        if (ENABLED && pipeline.layout == RepairPipeline.Layout.OWN_TABLE) {
            SqlScripts.bundled().only("57_audit.sql").applyTo(pipeline.database);
        }
    }

    void round() throws SQLException, InterruptedException {
        if (!ENABLED) {
            return;
        }
        Pipeline deployed = Pipeline.of(
                new ConnectClient(pipeline.stack.connectUrl(), Optional.empty(), Optional.empty(), RepairPipeline.SOON)
                        .config(pipeline.shards.get(0).connector(pipeline.name))
                        .orElseThrow());
        audit.round(
                deployed,
                () -> new KafkaTopicLog(Map.of("bootstrap.servers", pipeline.stack.bootstrapServers()), deployed));
        model.where(event -> model.isInFlight(event) && model.slots.get(event.shard) == SlotState.HALF_RECOVERED)
                .forEach(event -> skipped.add("missing " + event.id));
        assertNoFalseAlarm();
    }

    /** Compares all rows so far. Every connector must be running. */
    void finish() throws SQLException {
        if (!ENABLED) {
            return;
        }
        compareAllRows();
        skipped.clear();
        assertNoFalseAlarm();
        assertThat(Sql.number(pipeline.database, "SELECT max(verified) FROM outbox_cdc.outbox_audit_mark"))
                .isPositive();
    }

    /** Retention keeps a partition until its rows are compared. Returns false if a stopped connector prevents that. */
    boolean catchUp() throws SQLException {
        boolean running = model.slots.stream().allMatch(SlotState.READ::equals);
        if (ENABLED && running) {
            compareAllRows();
        }
        return !ENABLED || running;
    }

    private void compareAllRows() throws SQLException {
        long xid = Sql.number(pipeline.database, "SELECT pg_current_xact_id()::text::bigint");
        await().atMost(RepairPipeline.SOON)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(500))
                .until(() -> {
                    round();
                    return Sql.isTrue(
                            pipeline.database, "SELECT max(before_xid) > ? FROM outbox_cdc.outbox_audit_mark", xid);
                });
    }

    private void assertNoFalseAlarm() throws SQLException {
        assertThat(Sql.texts(
                        pipeline.database,
                        "SELECT state || ' ' || event_id FROM outbox_cdc.outbox_audit_event WHERE state <> 'held'"))
                .as(
                        "findings of the audit; events in order: %s",
                        model.events.stream().map(event -> event.id).toList())
                .isSubsetOf(skipped);
    }
}
