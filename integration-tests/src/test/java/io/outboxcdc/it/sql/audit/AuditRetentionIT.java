package io.outboxcdc.it.sql.audit;

import io.outboxcdc.delivery.audit.Audit;
import io.outboxcdc.it.sql.fixture.AuditedDatabase;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.it.sql.schema.SchemaUpgradeIT;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Retention must not remove a row before the audit has compared it, unless the operator has stated otherwise. */
@Tag("ci")
class AuditRetentionIT extends AuditedDatabase {

    @Test
    @Tag("smoke")
    void expiredRowsStayUntilTheyAreComparedOrSkipped() throws Exception {
        start();
        assertANewRowIsKept();
        settle();
        assertAllAreDeleted();

        String reason = assertANewRowIsKept();
        database.run(reason.substring(reason.indexOf("UPDATE")));
        round();
        awaitAllDeleted();
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "day", "moved"})
    void withoutAnAuditRowsStayUntilTheOperatorStatesOtherwise(String layout) throws Exception {
        database.install(SqlScripts.bundled().with("outbox.partition_by", layout.replace("moved", "none")));
        String table = layout.equals("day") ? new Upkeep(database).pastPartition(30) : "outbox";
        List<String> ids = database.query(insert("order", 2, "now() - interval '30 days'"));
        if (layout.equals("moved")) {
            table = moveToPartitionsLongAgo();
        }

        maintain();

        assertThat(database.query("SELECT id FROM " + table)).hasSameElementsAs(ids);
        obeyTheWarning();
        awaitRemoved(table);
    }

    @Test
    void anAbandonedAuditCountsAsNone() throws Exception {
        start();
        List<String> ids = database.query(insert("order", 2, "now() - interval '30 days'"));
        database.run("UPDATE outbox_audit_state SET checked_at = now() - interval '1 year'");

        maintain();

        assertThat(database.query("SELECT id FROM outbox")).hasSameElementsAs(ids);
        obeyTheWarning();
        awaitRemoved("outbox");
    }

    @Test
    void aRunningAuditIsAwaitedEvenIfNoneIsRequired() throws Exception {
        start();
        database.run("UPDATE outbox_upkeep SET require_audit = false");

        assertANewRowIsKept();
    }

    @Test
    void everyRegisteredPipelineNeedsAnAudit() throws Exception {
        start();
        database.install(SqlScripts.bundled().with("outbox.slot_name", "second"));
        List<String> ids = database.query(insert("order", 2, "now() - interval '30 days'"));
        kafka.publish(ORDERS, ids);
        settle();

        maintain();

        assertThat(database.query("SELECT id FROM outbox")).hasSameElementsAs(ids);
        assertThat(deleteOld()).contains("second", "require_audit");
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "day"})
    void nothingIsReportedBeforeARowExpires(String partitionBy) throws Exception {
        String notices = database.install(SqlScripts.bundled().with("outbox.partition_by", partitionBy));
        write("order", 1);

        assertThat(notices + database.install(SqlScripts.bundled()) + maintenanceWarning())
                .doesNotContain("require_audit");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUpgradeWarnsOnlyWithoutAnAudit(boolean audited) throws Exception {
        database.install(SchemaUpgradeIT.released("0.11.0"));
        if (audited) {
            newAudit(Audit.SMALL_TABLE_BYTES).round(Pipeline.of(connector), () -> kafka);
        }

        assertThat(database.install(SqlScripts.bundled()).contains("require_audit"))
                .isNotEqualTo(audited);
    }

    @Test
    @Tag("smoke")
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

    @ParameterizedTest
    @ValueSource(strings = {"read committed", "repeatable read"})
    void aRowBackdatedIntoAnExpiredPartitionKeepsItAttached(String isolation) throws Exception {
        Upkeep upkeep = Upkeep.of(database, "day");
        database.run(Upkeep.WITH_AUDIT);
        upkeep.pastPartition(30);
        audit = newAudit(Audit.SMALL_TABLE_BYTES);
        settle();
        List<String> lost = database.query(insert("order", 1, "now() - interval '30 days'"));
        database.run("SET default_transaction_isolation = " + Sql.literal(isolation));

        database.run("CALL outbox_maintain()");
        confirm("%");
        upkeep.round();
        assertThat(missing()).isEqualTo(lost);

        kafka.publish(ORDERS, lost);
        settle();
        database.run("CALL outbox_maintain()");
        assertThat(database.query("SELECT id FROM outbox")).isEmpty();
    }

    @Test
    void aSecondOutboxWaitsForTheAuditThatIsStoredBesideTheFirst() throws Exception {
        start();
        database.run("DELETE FROM outbox_audit_mark", "DELETE FROM outbox_audit_state");
        addOutboxThatSortsFirst();
        round();
        List<String> lost = database.query(insert("order", 1, "now() - interval '8 days'"));
        for (int n = 0; n < 3; n++) {
            deleteOld();
        }
        for (int n = 0; n < 3; n++) {
            confirm("%");
            round();
            deleteOld();
        }

        assertThat(database.query("SELECT id FROM outbox")).isEqualTo(lost);
        assertThat(database.query("SELECT event_id FROM \"Early events_cdc\".\"Early events_audit_event\""))
                .isEqualTo(lost);
        database.run("UPDATE \"Early events_cdc\".\"Early events_audit_event\" SET state = 'accepted'");
        awaitAllDeleted();

        database.run("ALTER TABLE \"Early events_cdc\".\"Early events_audit_state\" OWNER TO outbox_writer");
        confirm("%");
        round();
        assertThat(database.one("SELECT obstacle FROM \"Early events_cdc\".\"Early events_audit_state\""))
                .contains("GRANT outbox_writer TO outbox_owner");
    }

    @Test
    void anAddedOutboxDoesNotRestartTheAudit() throws Exception {
        start();
        List<String> lost = write("order", 1);
        assertThat(missing()).isEqualTo(lost);

        addOutboxThatSortsFirst();
        round();

        assertThat(database.query("SELECT pipeline FROM \"Early events_cdc\".\"Early events_audit_state\""))
                .isEmpty();
        kafka.publish(ORDERS, lost);
        assertThat(missing()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "day"})
    void aRowThatExpiredWhileItWasHeldStaysUntilItsReleaseIsCompared(String partitionBy) throws Exception {
        Upkeep upkeep = Upkeep.of(database, partitionBy);
        database.run(Upkeep.WITH_AUDIT);
        String table = partitionBy.equals("day") ? upkeep.pastPartition(30) : "outbox";
        // The topic's retention is shorter than the hold.
        kafka.publish(ORDERS, List.of("expired"));
        kafka.topic(ORDERS).expire();
        audit = newAudit(Audit.SMALL_TABLE_BYTES);
        round();
        List<String> held = database.query(insert("order", 2, "now() - interval '30 days'"));
        database.run(
                "INSERT INTO outbox_held (slot_name, hold_key, aggregate_type, aggregate_id, place, event_id, source_lsn, added_step)"
                        + " SELECT 'outbox', id, 'order', aggregate_id, 1, id, '0', 1 FROM outbox");
        settle();
        maintain();

        database.run("DELETE FROM outbox_held");
        kafka.publish(ORDERS, held.subList(0, 1));
        maintain();

        assertThat(missing()).containsExactly(held.get(1));
        maintain();
        assertThat(database.query("SELECT id FROM " + table)).contains(held.get(1));
        kafka.publish(ORDERS, held.subList(1, 2));
        settle();
        maintain();
        awaitAllDeleted();
        assertThat(database.query("SELECT 1 FROM pg_class WHERE relname = 'outbox_past_30'"))
                .isEmpty();
    }

    /** Enough runs to confirm a mark or a sealed partition, and then to remove its rows. */
    private void maintain() throws SQLException {
        for (int n = 0; n < 3; n++) {
            confirm("%");
            database.run("CALL outbox_maintain()");
        }
    }

    /** What pg_cron's session leaves in the server's log. */
    private String maintenanceWarning() throws SQLException {
        try (Connection connection = database.connect();
                Statement call = connection.createStatement()) {
            call.execute("CALL outbox_maintain()");
            return String.valueOf(call.getWarnings());
        }
    }

    private void obeyTheWarning() throws SQLException {
        String warning = maintenanceWarning();
        assertThat(warning).contains("require_audit");
        database.run(warning.substring(warning.indexOf("UPDATE")));
    }

    private String moveToPartitionsLongAgo() throws Exception {
        for (String step : List.of("1_prepare", "2_swap")) {
            database.run(
                    Files.readString(TestDatabase.SCRIPTS.resolve("migrations/outbox_to_partitions_" + step + ".sql")));
        }
        database.run("UPDATE outbox_partition SET range_to = now() - interval '20 days' WHERE sealed_at IS NOT NULL");
        return "outbox_unpartitioned";
    }

    private void awaitRemoved(String table) {
        await().pollInSameThread().pollInterval(Duration.ofMillis(1)).until(() -> {
            maintain();
            return !new Upkeep(database).exists(table)
                    || database.query("SELECT id FROM " + table).isEmpty();
        });
    }

    private void addOutboxThatSortsFirst() throws SQLException {
        database.install(SqlScripts.bundled()
                .named(PipelineNames.STANDARD.withOutbox(new TableName("public", "Early events")))
                .only("15_event_rules.sql", "20_outbox.sql", "25_upkeep.sql", "50_grants.sql", "57_audit.sql"));
        database.run("ALTER PUBLICATION outbox ADD TABLE \"Early events\"");
        connector.put("table.include.list", "public.outbox,public.Early events");
        connector.put("transforms.outbox.table.include.list", "public.outbox,public.Early events");
    }

    private void awaitAllDeleted() {
        await().pollInSameThread().pollInterval(Duration.ofMillis(1)).untilAsserted(this::assertAllAreDeleted);
    }

    /** Maintenance must not take this for an operator who skips events. */
    @Override
    public void confirm(String slots) throws SQLException {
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
