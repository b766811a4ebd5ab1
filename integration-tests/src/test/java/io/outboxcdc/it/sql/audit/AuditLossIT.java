package io.outboxcdc.it.sql.audit;

import io.outboxcdc.delivery.audit.Audit;
import io.outboxcdc.health.verdict.Health;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.sql.fixture.AuditedDatabase;
import io.outboxcdc.operations.deploy.DeploymentRequest;
import io.outboxcdc.operations.doctor.DoctorReport;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.deadletter.DeadLetter;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

/** What the audit must notice. */
@Tag("ci")
class AuditLossIT extends AuditedDatabase {

    @Test
    @Tag("smoke")
    void aMissingEventSuspendsRetentionUntilItArrivesOrIsAccepted() throws Exception {
        start();
        deliver(5);
        List<String> lost = write("order", 2);

        assertThat(missing()).hasSameElementsAs(lost);
        assertThat(stage().health()).isEqualTo(Health.FAILING);
        assertThat(stage().detail()).contains(lost);
        assertThat(database.one("SELECT kept_because FROM outbox_delete_old()")).contains("audit");
        assertThat(errorsOfDoctor()).contains("EVENTS_MISSING");

        kafka.publish(ORDERS, lost.subList(0, 1));
        database.run("DELETE FROM outbox");
        audit = newAudit(0);
        assertThat(missing()).containsExactly(lost.get(1));

        assertThat(stage().detail()).contains("outboxctl audit accept --missing");
        Outboxctl.run(Map.of("JDBC_URL", database.url("outbox_monitor")), "audit", "accept", "--missing", "--yes")
                .expect(0);
        assertThat(missing()).isEmpty();
        assertThat(stage().health()).isEqualTo(Health.HEALTHY);
        assertThat(database.one("SELECT outbox_slots_behind(NULL)")).isEqualTo("null");
        assertThat(errorsOfDoctor()).doesNotContain("EVENTS_MISSING");
    }

    private List<String> errorsOfDoctor() throws InterruptedException {
        DatabaseAddress address = new DatabaseAddress(PostgresUrl.parse(database.url("outbox_monitor"), Map.of()));
        return DoctorReport.ofFile(
                        new DeploymentRequest("outbox", connector, Optional.of(address), Optional.empty(), Set.of()))
                .findings()
                .stream()
                .filter(Problem::blocksDeployment)
                .map(Problem::code)
                .toList();
    }

    @Test
    void verifiedRecordsAreMissedAfterARefilledTruncationAndAfterADeletion() throws Exception {
        start();
        kafka.topic("outbox.event.state").settings.put("cleanup.policy", "compact");
        deliver(5);
        settle();
        List<String> lost = deliver(5);
        assertThat(missing()).isEmpty();

        kafka.topic(ORDERS).truncate(5);
        deliver(20);
        // The slot does not advance, as if the loss had stopped the connector.
        round();
        round();
        assertThat(facts().missing().count()).isEqualTo(5);
        assertThat(missing()).hasSameElementsAs(lost);

        database.run("UPDATE outbox_audit_event SET state = 'accepted'");
        kafka.visible.remove(ORDERS);
        assertThat(missing()).hasSize(25).doesNotContainAnyElementsOf(lost);
    }

    @Test
    void aTopicWithoutALeaderStallsTheAuditOnlyIfItHasThePipelinesEvents() throws Exception {
        connector.put("transforms.outbox.route.topic.replacement", "${routedByValue}");
        kafka.topic("foreign");
        kafka.offline.add("foreign");
        start();
        kafka.publish("order", write("order", 2));
        List<String> lost = write("order", 1);
        assertThat(missing()).isEqualTo(lost);

        kafka.offline.add("order");
        assertThatThrownBy(this::settle).hasMessageContaining("order");
        kafka.offline.clear();
        assertThat(missing()).isEqualTo(lost);
    }

    @Test
    void aLongTransactionIsAwaitedWithItsSubtransactions() throws Exception {
        start();
        List<String> lost;
        try (Connection writer = database.connect()) {
            writer.setAutoCommit(false);
            writer.setSavepoint();
            lost = Sql.texts(writer, insert("order", 2, "now()"));
            for (int n = 0; n < 3; n++) {
                confirm("%");
                round();
            }
            assertThat(facts().obstacle()).contains("transaction", Sql.text(writer, "SELECT pg_backend_pid()"));
            writer.commit();
        }
        round();
        assertThat(facts().missing().count()).isZero();

        assertThat(missing()).hasSameElementsAs(lost);
    }

    @Test
    void aSweepFindsBackdatedRowsOfALargeTable() throws Exception {
        start(SqlScripts.bundled(), 0);
        deliver(3);
        kafka.publish(ORDERS, database.query(insert("order", 4, "now() - interval '3 days'")));
        List<String> backdated = database.query(insert("order", 1, "now() - interval '3 days'"));
        List<String> future = database.query(insert("order", 1, "now() + interval '3 days'"));
        assertThat(missing()).isEqualTo(future);
        assertThat(database.one("SELECT count(*) FROM outbox_audit_mark WHERE complete"))
                .isEqualTo("1");

        database.run(
                "UPDATE outbox_audit_mark SET taken_at = taken_at - interval '61 min', written_xid = DEFAULT WHERE complete");

        assertThat(missing()).containsExactlyInAnyOrder(future.get(0), backdated.get(0));
        assertThat(facts().progress().orElseThrow().verified()).isEqualTo(7);
    }

    @Test
    void duplicatesWarnUnlessARecoveryOrTheDeliveryModeExplainsThem() throws Exception {
        start();
        List<String> twice = deliver(1);
        kafka.publish(ORDERS, twice);
        settle();
        assertThat(stage().health()).isEqualTo(Health.DEGRADED);

        kafka.publish(ORDERS, deliver(1));
        database.run("UPDATE outbox_slot SET registered_at = now()");
        settle();
        connector.remove("exactly.once.support");
        settle();
        kafka.publish(ORDERS, deliver(1));
        settle();

        assertThat(facts().duplicated().ids()).isEqualTo(twice);
    }

    @Test
    void aPartitionedOutboxWaitsForEveryShard() throws Exception {
        assumeThat(Integer.parseInt(database.one("SHOW server_version_num"))).isGreaterThan(150_000);
        connector.putAll(Map.of("slot.name", "outbox_1_of_2", "publication.name", "outbox_1_of_2"));
        start(SqlScripts.bundled().with("outbox.shards", "2").with("outbox.partition_by", "day"), 0);
        deliver(10);
        List<String> lost = write("order", 10);
        for (int n = 0; n < 3; n++) {
            confirm("outbox_1%");
            round();
        }
        assertThat(facts().obstacle()).contains("outbox_2_of_2");

        assertThat(missing()).hasSameElementsAs(lost);
        assertThat(stage().detail()).contains("--connector outbox-1-of-2", "--connector outbox-2-of-2");
        assertThat(database.one("SELECT outbox_slots_behind(NULL)")).contains("audit");
    }

    @Test
    void anOwnTableWithIntegerIdsIsComparedWithItsOwnTopics() throws Exception {
        database.run(
                "CREATE TABLE outbox (id serial PRIMARY KEY, aggregatetype text, aggregateid text, payload text)",
                "CREATE PUBLICATION outbox FOR TABLE outbox",
                "SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
        assertThatThrownBy(
                        () -> start(SqlScripts.bundled().only("10_roles.sql", "15_event_rules.sql", "57_audit.sql"), 0))
                .matches(Audit::isImpossible);
        assertThat(facts().progress()).isEmpty();
        assertThat(stage().health()).isEqualTo(Health.NOT_MONITORED);
        assertThat(stage().detail()).contains("permission denied");

        String grant = stage().detail().replaceFirst(".*(GRANT [^;]*;).*", "$1");
        assertThat(grant).startsWith("GRANT SELECT (").doesNotContain("payload");
        database.run(grant);
        round();
        database.run("INSERT INTO outbox (aggregatetype, aggregateid) VALUES ('order', 'a'), ('order', 'b')");
        kafka.publish(ORDERS, List.of("1"));
        kafka.publish("outbox.event.unrelated", List.of("2"));
        assertThat(missing()).containsExactly("2");

        database.run("WITH moved AS (DELETE FROM outbox WHERE id = 2 RETURNING *) INSERT INTO outbox TABLE moved");
        kafka.publish(ORDERS, List.of("2"));
        assertThat(missing()).isEmpty();
    }

    @Test
    void heldEventsAreComparedAfterTheirRelease() throws Exception {
        start(SqlScripts.bundled(), 0);
        List<String> held = write("order", 3);
        database.run(
                "INSERT INTO outbox_held (slot_name, hold_key, aggregate_type, aggregate_id, place, event_id, source_lsn, added_step)"
                        + " SELECT 'outbox', id, 'order', aggregate_id, 1, id, '0', 1 FROM outbox");
        assertThat(missing()).isEmpty();
        kafka.publish(ORDERS, held.subList(0, 2));
        assertThat(missing()).isEmpty();

        database.run("DELETE FROM outbox_held");
        assertThat(missing()).containsExactly(held.get(2));
        assertThat(facts().progress().orElseThrow().verified()).isEqualTo(2);

        kafka.topic(ORDERS).truncate(1);
        assertThat(missing()).hasSameElementsAs(held.subList(1, 3));
    }

    @Test
    void aLossIsNotExcusedByAnOptionThatOnlyShapesRecords() throws Exception {
        start();
        List<String> lost = write("order", 1);
        connector.put("transforms.outbox.max.record.bytes", "500000");

        assertThat(missing()).isEqualTo(lost);
    }

    @Test
    void rowSecurityBlocksTheAuditUntilAPolicyShowsAllRows() throws Exception {
        start();
        List<String> lost = write("order", 1);
        for (String table : List.of("outbox", "outbox_audit_event", "outbox_audit_mark")) {
            database.run("ALTER TABLE " + table + " ENABLE ROW LEVEL SECURITY");
            assertThatThrownBy(this::round).hasMessageContaining("." + table + " ");
            assertThat(stage().health()).isEqualTo(Health.NOT_MONITORED);
            assertThat(stage().detail()).contains("CREATE POLICY");

            database.run("CREATE POLICY open ON " + table + " TO outbox_monitor USING (true)");
        }

        assertThat(missing()).isEqualTo(lost);
    }

    @Test
    void aLostRedriveIsNotCoveredByItsOldDeadLetter() throws Exception {
        start();
        List<String> ids = write("order", 1);
        kafka.publish("outbox.dead-letter", ids);
        assertThat(missing()).isEmpty();

        database.run(
                Sql.script("runtime/dead_letter_journal.sql").replace(":journal", "outbox_cdc.outbox_dead_letter"),
                "GRANT SELECT ON outbox_dead_letter TO pg_monitor",
                "WITH moved AS (UPDATE outbox SET payload = '[]' RETURNING id) INSERT INTO outbox_dead_letter SELECT '', 0, 0, 0, '%s', id, '', 'redriven' FROM moved"
                        .formatted(new DeadLetter(kafka.topic("outbox.dead-letter")
                                        .records
                                        .get(0))
                                .fingerprint()));
        assertThat(missing()).isEqualTo(ids);

        kafka.publish("outbox.dead-letter", ids);
        assertThat(missing()).isEmpty();
    }
}
