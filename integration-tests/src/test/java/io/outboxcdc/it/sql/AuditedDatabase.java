package io.outboxcdc.it.sql;

import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.internal.read.AuditReading;
import io.outboxcdc.admin.internal.state.AuditFacts;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.health.internal.verdict.AuditStage;
import io.outboxcdc.health.internal.verdict.Stage;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.operations.audit.Audit;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.sql.SqlScripts;
import org.awaitility.Awaitility;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** An audit of a real database. The test plays the connector and Kafka. */
abstract class AuditedDatabase extends EachPostgresVersion {

    static final String ORDERS = "outbox.event.order";

    final MemoryTopics kafka = new MemoryTopics();
    final Map<String, String> connector = ConnectorVariant.shipped("outbox-connector.json");
    Audit audit;

    void start() throws Exception {
        start(SqlScripts.bundled(), Audit.SMALL_TABLE_BYTES);
    }

    void start(SqlScripts scripts, long smallTableBytes) throws Exception {
        database.install(scripts);
        audit = newAudit(smallTableBytes);
        round();
    }

    Audit newAudit(long smallTableBytes) {
        return new Audit(
                new DatabaseAddress(PostgresUrl.parse(database.url("outbox_monitor"), Map.of())),
                connector.get("slot.name"),
                smallTableBytes);
    }

    void round() throws Exception {
        audit.round(Pipeline.of(connector), () -> kafka);
    }

    void confirm(String slots) throws SQLException {
        database.run(
                "SELECT pg_logical_emit_message(true, 'heartbeat', '')",
                "SELECT pg_replication_slot_advance(slot_name, pg_current_wal_lsn()) FROM pg_replication_slots WHERE database = current_database() AND slot_name LIKE '"
                        + slots + "'");
    }

    /** Runs rounds until all rows so far have been compared. */
    void settle() throws Exception {
        String xid = database.one("SELECT pg_current_xact_id()");
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofMinutes(1))
                .until(() -> {
                    confirm("%");
                    round();
                    return database.one("SELECT max(before_xid) > " + xid + " FROM outbox_audit_mark")
                            .equals("t");
                });
    }

    List<String> write(String type, int count) throws SQLException {
        return database.query(insert(type, count, "clock_timestamp()"));
    }

    static String insert(String type, int count, String time) {
        return "INSERT INTO outbox (aggregate_type, aggregate_id, payload, created_at) SELECT '%s', 'k' || n, '{}', %s FROM generate_series(1, %d) n RETURNING id"
                .formatted(type, time, count);
    }

    List<String> deliver(int count) throws SQLException {
        List<String> ids = write("order", count);
        kafka.publish(ORDERS, ids);
        return ids;
    }

    List<String> missing() throws Exception {
        settle();
        return database.query("SELECT event_id FROM outbox_audit_event WHERE state = 'missing'");
    }

    AuditFacts facts() throws SQLException {
        try (Connection connection = database.connect("outbox_monitor")) {
            return AuditReading.read(connection, List.of(new TableId("public", "outbox")), connector.get("slot.name"));
        }
    }

    Stage stage() throws SQLException {
        return AuditStage.of(
                facts(),
                new ExpectedSlot(
                        "shop",
                        connector.get("slot.name"),
                        "outbox",
                        "public.outbox",
                        Optional.empty(),
                        false,
                        Optional.empty(),
                        Set.of()));
    }
}
