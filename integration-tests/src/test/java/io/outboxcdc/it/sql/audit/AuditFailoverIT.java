package io.outboxcdc.it.sql.audit;

import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.sql.fixture.AuditedDatabase;
import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.MemoryTopics;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.operations.audit.Audit;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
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
