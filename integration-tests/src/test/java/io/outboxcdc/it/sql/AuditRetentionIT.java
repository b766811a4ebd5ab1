package io.outboxcdc.it.sql;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.operations.audit.Audit;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Test;

import java.sql.SQLException;
import java.time.Duration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Retention must not remove a row before the audit has compared it, nor wait for an abandoned audit. */
class AuditRetentionIT extends AuditedDatabase {

    @Test
    void expiredRowsStayUntilTheyAreComparedOrSkippedOrTheAuditIsAbandoned() throws Exception {
        start();
        assertANewRowIsKept();
        settle();
        assertAllAreDeleted();

        String reason = assertANewRowIsKept();
        database.run(reason.substring(reason.indexOf("DELETE")));
        assertAllAreDeleted();

        round();
        database.run("UPDATE outbox_audit_state SET checked_at = now() - interval '13 days'");
        assertANewRowIsKept();
        database.run("UPDATE outbox_audit_state SET checked_at = now() - interval '15 days'");
        assertAllAreDeleted();
    }

    @Test
    void aPartitionStaysAttachedUntilTheAuditHasPassedIt() throws Exception {
        start(SqlScripts.bundled().with("outbox.partition_by", "day"), Audit.SMALL_TABLE_BYTES);
        String oldest = database.one("SELECT min(partition_name) FROM outbox_partition");
        database.run(
                "UPDATE outbox_partition SET range_to = now() - interval '8 days' WHERE partition_name = "
                        + Sql.literal(oldest),
                "UPDATE outbox_audit_mark SET taken_at = now() - interval '9 days', written_xid = DEFAULT");

        assertThat(database.one("SELECT closed IS NULL FROM outbox_close_partition()"))
                .isEqualTo("t");
        assertThat(database.one("SELECT max(kept_because) FROM outbox_partition"))
                .contains("outbox_audit_mark");
        assertThat(facts().isStalled()).isTrue();

        settle();
        assertThat(database.one("SELECT closed FROM outbox_close_partition()")).isEqualTo(oldest);
        assertThat(facts().isStalled()).isFalse();
    }

    /** Maintenance must not take this for an operator who skips events. */
    @Override
    void confirm(String slots) throws SQLException {
        super.confirm(slots);
        database.run("UPDATE outbox_slot SET unread_lsn = NULL");
    }

    private String assertANewRowIsKept() throws SQLException {
        kafka.publish(ORDERS, database.query(insert("order", 1, "now() - interval '8 days'")));
        // A transaction in another database of the server can delay retention's own mark.
        String reason = await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(this::deleteOld, kept -> kept.contains("outbox_audit_mark"));
        assertThat(database.query("SELECT id FROM outbox")).hasSize(1);
        return reason;
    }

    private void assertAllAreDeleted() throws SQLException {
        deleteOld();
        assertThat(database.query("SELECT id FROM outbox")).isEmpty();
    }

    private String deleteOld() throws SQLException {
        confirm("%");
        return database.one("SELECT kept_because FROM outbox_delete_old()");
    }
}
