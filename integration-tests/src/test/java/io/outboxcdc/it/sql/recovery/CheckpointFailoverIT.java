package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.delivery.audit.Audit;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.sql.fixture.AuditedDatabase;
import io.outboxcdc.it.sql.fixture.AuditedRecovery;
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
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

/** A promoted standby reuses transaction ids that the old primary's checkpoints had verified. */
@Tag("full")
class CheckpointFailoverIT extends EachPostgresVersion {

    private static final String INSERT = AuditedDatabase.insert("order", 1, "clock_timestamp()");

    private final MemoryTopics kafka = new MemoryTopics();
    private final Map<String, String> connector = ConnectorVariant.shipped("outbox-connector.json");

    @Test
    void aRecoveryStartsFromACheckpointBeforeTheFork(@TempDir Path folder) throws Exception {
        assumeThat(Integer.parseInt(database.one("SHOW server_version_num"))).isGreaterThan(150_000);
        Path copy = folder.resolve("standby");
        String verifiedXid;
        try (TestServer primary = TestServer.start(version, folder.resolve("primary"));
                Connection connection = primary.connect()) {
            SqlScripts.bundled().applyTo(connection);
            deliverAndAudit(primary);
            BaseBackup.take(primary, copy);
            deliverAndAudit(primary);
            verifiedXid = primary.one("SELECT max(before_xid) FROM outbox_audit_mark");
        }
        BaseBackup.makeStandby(copy, "");
        try (TestServer promoted = TestServer.start(version, copy)) {
            promoted.run("SELECT pg_promote()");
            String lost = promoted.one(INSERT);
            assertThat(promoted.one("SELECT max(xmin::text::bigint) < " + verifiedXid + " FROM outbox"))
                    .isEqualTo("t");

            try (AuditedRecovery recovery = new AuditedRecovery(address(promoted), connector, kafka)) {
                assertThat(recovery.recreateSlot()).containsExactly(lost);
                assertThat(recovery.usedCheckpoint()).isTrue();
            }
        }
    }

    private void deliverAndAudit(TestServer server) throws Exception {
        Audit audit = new Audit(address(server), "outbox", Long.MAX_VALUE);
        for (int round = 0; round < 4; round++) {
            audit.round(Pipeline.of(connector), () -> kafka);
            kafka.publish(AuditedDatabase.ORDERS, List.of(server.one(INSERT)));
            server.run("SELECT pg_replication_slot_advance('outbox', pg_current_wal_lsn())");
        }
    }

    private static DatabaseAddress address(TestServer server) {
        return new DatabaseAddress(PostgresUrl.parse(server.address().jdbcUrl(), Map.of()));
    }
}
