package io.outboxcdc.it.sql.audit;

import io.outboxcdc.delivery.audit.Audit;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.sql.fixture.AuditedDatabase;
import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.MemoryTopics;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

/** A promotion loses rows and checkpoints, and reuses their transaction ids. */
@Tag("full")
class AuditFailoverIT extends EachPostgresVersion {

    private static final String INSERT = AuditedDatabase.insert("order", 1, "clock_timestamp()");

    private final MemoryTopics kafka = new MemoryTopics();

    @Test
    void onlyAnEventThatTheNewPrimarySkipsIsMissing(@TempDir Path folder) throws Exception {
        assumeThat(Integer.parseInt(database.one("SHOW server_version_num"))).isGreaterThan(150_000);
        Path copy = folder.resolve("standby");
        try (TestServer primary = TestServer.start(version, folder.resolve("primary"));
                Connection connection = primary.connect()) {
            SqlScripts.bundled().applyTo(connection);
            audit(primary);
            deliver(primary);
            BaseBackup.take(primary, copy);
            deliver(primary);
            audit(primary);
        }
        BaseBackup.makeStandby(copy, "");
        try (TestServer promoted = TestServer.start(version, copy)) {
            promoted.run("SELECT pg_promote()");
            String skipped = promoted.one(INSERT);
            promoted.run("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
            deliver(promoted);

            audit(promoted);

            assertThat(promoted.one("SELECT string_agg(event_id, ' ') FROM outbox_audit_event"))
                    .isEqualTo(skipped);
            assertThat(promoted.one("SELECT max(verified) FROM outbox_audit_mark"))
                    .isEqualTo("2");
        }
    }

    /** The table has no time, and its payloads cannot be compared. The new primary skips event 1, and delivers 2 and 3. */
    @Test
    void anAbandonedRecordWithTheSameIdAndKeyVerifiesNoRow(@TempDir Path folder) throws Exception {
        assumeThat(Integer.parseInt(database.one("SHOW server_version_num"))).isGreaterThan(150_000);
        String createSlot = "SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')";
        Path copy = folder.resolve("standby");
        try (TestServer primary = TestServer.start(version, folder.resolve("primary"));
                Connection connection = primary.connect()) {
            primary.run(
                    "CREATE TABLE outbox (id bigserial PRIMARY KEY, aggregate_type text, aggregate_id text, payload bytea)",
                    "CREATE PUBLICATION outbox FOR TABLE outbox",
                    createSlot);
            SqlScripts.bundled()
                    .only("10_roles.sql", "15_event_rules.sql", "57_audit.sql")
                    .applyTo(connection);
            audit(primary);
            BaseBackup.take(primary, copy);
        }
        List.of("1", "2").forEach(id -> kafka.publish(AuditedDatabase.ORDERS, id, "a", "old", Instant.now()));
        BaseBackup.makeStandby(copy, "");

        try (TestServer promoted = TestServer.start(version, copy)) {
            promoted.run(
                    "SELECT pg_promote()",
                    // A promotion's time is known only to the second.
                    "SELECT pg_sleep(1)",
                    createSlot,
                    "INSERT INTO outbox (aggregate_type, aggregate_id, payload) SELECT 'order', 'a', 'new' FROM generate_series(1, 3)");
            List.of("2", "3").forEach(id -> kafka.publish(AuditedDatabase.ORDERS, id, "a", "new", Instant.now()));
            audit(promoted);

            assertThat(promoted.one("SELECT string_agg(event_id || ' ' || state, ', ') FROM outbox_audit_event"))
                    .isEqualTo("1 unverified");

            kafka.publish(AuditedDatabase.ORDERS, "1", "a", "new", Instant.now());
            audit(promoted);

            assertThat(promoted.one("SELECT count(*) FROM outbox_audit_event")).isEqualTo("0");
        }
    }

    private void deliver(TestServer server) throws SQLException {
        kafka.publish(AuditedDatabase.ORDERS, List.of(server.one(INSERT)));
    }

    private void audit(TestServer server) throws Exception {
        Audit audit =
                new Audit(new DatabaseAddress(PostgresUrl.parse(server.address().jdbcUrl(), Map.of())), "outbox", 0);
        for (int round = 0; round < 4; round++) {
            audit.round(Pipeline.of(ConnectorVariant.shipped("outbox-connector.json")), () -> kafka);
            server.run(
                    "SELECT pg_logical_emit_message(true, 'heartbeat', '')",
                    "SELECT pg_replication_slot_advance('outbox', pg_current_wal_lsn())");
        }
    }
}
