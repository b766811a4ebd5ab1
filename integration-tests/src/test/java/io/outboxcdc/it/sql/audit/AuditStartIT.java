package io.outboxcdc.it.sql.audit;

import io.outboxcdc.delivery.audit.Audit;
import io.outboxcdc.it.sql.fixture.AuditedDatabase;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.it.sql.schema.SchemaUpgradeIT;
import io.outboxcdc.pipeline.model.Pipeline;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** An audit that starts beside a week of rows, here through {@code outboxctl maintain}, must find their losses and stop nothing else. */
@Tag("full")
class AuditStartIT extends AuditedDatabase {

    private static final String WEEK_MS = Long.toString(Duration.ofDays(7).toMillis());

    private String table = "outbox";

    @ParameterizedTest
    @ValueSource(strings = {"none", "day"})
    void earlierRowsExpireIfTheirRecordsArePresentExpiredOrCompacted(String partitionBy) throws Exception {
        install(partitionBy);
        writeAndLetKafkaRemoveRecords();

        awaitMaintained();

        assertThat(facts().progress().orElseThrow().verified()).isEqualTo(5);
        assertThat(database.query("SELECT event_id FROM outbox_audit_event")).isEmpty();
    }

    @Test
    void retentionContinuesAfterAnUpgrade() throws Exception {
        database.apply(SchemaUpgradeIT.released("0.11.0"));
        writeAndLetKafkaRemoveRecords();
        assertThatThrownBy(this::commandRound).matches(Audit::isImpossible);
        install("none");

        awaitMaintained();

        assertThat(database.query("SELECT event_id FROM outbox_audit_event")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "day"})
    void earlierRowsOfADeletedTopicStayUntilTheyArrive(String partitionBy) throws Exception {
        install(partitionBy);

        assertKeptUntilTheyArrive(expiredRows("lost", 3));
    }

    @Test
    void aTransactionThatIsOpenWhenTheAuditOfAnEmptyOutboxStartsIsCompared() throws Exception {
        install("none");
        try (Connection writer = database.connect();
                Statement statement = writer.createStatement()) {
            statement.execute("BEGIN; " + insert("lost", 3, "now() - interval '30 days'"));
            commandRound();
            statement.execute("COMMIT");
        }

        List<String> lost = database.query("SELECT id FROM outbox");

        await().pollInSameThread().pollInterval(Duration.ofMillis(1)).untilAsserted(() -> {
            maintain();
            assertThat(database.query("SELECT event_id FROM outbox_audit_event"))
                    .hasSameElementsAs(lost);
        });
        maintain();
        assertThat(database.query("SELECT id FROM outbox")).hasSize(3);
    }

    @Test
    void aPurgeIsNoExpiry() throws Exception {
        install("none");
        List<String> purged = expiredRows("order", 2);
        kafka.publish(ORDERS, purged);
        kafka.topic(ORDERS)
                .settings
                .put("retention.ms", Long.toString(Duration.ofDays(60).toMillis()));
        kafka.topic(ORDERS).expire();
        kafka.publish("outbox.event.present", expiredRows("present", 2));

        await().pollInSameThread().pollInterval(Duration.ofMillis(1)).untilAsserted(() -> {
            maintain();
            assertThat(database.query("SELECT id FROM outbox")).hasSameElementsAs(purged);
        });

        assertThat(facts().unverified().count()).isEqualTo(2);
    }

    @Test
    void rowsFromBeforeTheInstallationAreNotExpectedInKafka() throws Exception {
        installBesideRows();

        awaitMaintained();

        assertThat(facts().missing().count()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"RESTART, none", "RESTART, day", "RESTORE, none", "RESTORE_IN_ONE_TRANSACTION, none"})
    void anInterruptedAuditComparesTheRowsThatItHadNotReached(Interruption interruption, String partitionBy)
            throws Exception {
        install(partitionBy);
        commandRound();
        writeAndLetKafkaRemoveRecords();
        List<String> lost = expiredRows("lost", 3);

        interrupt(interruption);

        assertKeptUntilTheyArrive(lost);
    }

    @Test
    void aRestartExpectsNoRowsFromBeforeTheInstallation() throws Exception {
        installBesideRows();
        commandRound();
        kafka.publish(ORDERS, expiredRows("order", 2));

        interrupt(Interruption.RESTART);

        awaitMaintained();
        assertThat(database.query("SELECT event_id FROM outbox_audit_event")).isEmpty();
    }

    /** A restore gives them the same transaction ids as later rows, and their time can be a backdated row's. */
    @Test
    void rowsFromBeforeTheInstallationAreNoLossAfterARestore() throws Exception {
        List<String> earlier = installBesideRows();
        commandRound();
        kafka.publish(ORDERS, expiredRows("order", 2));

        interrupt(Interruption.RESTORE);

        awaitOnlyUnverified(earlier);
    }

    @ParameterizedTest
    @EnumSource
    void rowsOfAnEarlierRoutingAreNoLossAfterAnInterruption(Interruption interruption) throws Exception {
        install("none");
        audit = newAudit(Audit.SMALL_TABLE_BYTES);
        round();
        List<String> rerouted = expiredRows("order", 2);
        kafka.publish(ORDERS, rerouted);
        connector.put("transforms.outbox.route.topic.replacement", "shop.$1");
        kafka.publish("shop.order", expiredRows("order", 2));
        round();
        round();

        interrupt(interruption);

        awaitOnlyUnverified(rerouted);
    }

    @Test
    void rowsThatCannotBeSortedStayUntilThereIsSpace() throws Exception {
        install("none");
        List<String> lost = expiredRows("lost", 3);

        withoutTemporarySpace(() -> {
            assertThatThrownBy(this::commandRound).matches(Audit::isImpossible).hasMessageContaining("java.io.tmpdir");
            assertThat(database.one("SELECT kept_because FROM outbox_delete_old()"))
                    .contains("require_audit");
        });

        assertKeptUntilTheyArrive(lost);
    }

    @Test
    void rowsThatCannotBeSortedAreSkippedIfNoAuditIsRequired() throws Exception {
        install("none");
        expiredRows("order", 2);
        database.run(Upkeep.WITHOUT_AUDIT);

        withoutTemporarySpace(this::commandRound);

        awaitMaintained();
        assertThat(facts().missing().count()).isZero();
    }

    @Test
    void aLoginThatMayNotReadKafkaStartsNoAudit() throws Exception {
        install("none");
        kafka.publish(ORDERS, expiredRows("order", 2));
        kafka.unreadable.add(ORDERS);

        assertThatThrownBy(() -> newAudit(0).round(Pipeline.of(connector), () -> kafka))
                .isInstanceOf(TopicAuthorizationException.class)
                .matches(Audit::isImpossible);

        assertThat(facts().progress()).isEmpty();
        assertThat(stage().detail()).contains("kafka-acls.sh", ORDERS);
        assertDeletedOnlyAfterOptingOut();
    }

    @Test
    void oneRunByHandNeitherStallsTheAuditNorStopsJobsThatRequireNone() throws Exception {
        install("none");
        expiredRows("order", 2);
        commandRound();
        database.run("UPDATE outbox_audit_state SET checked_at = now() - interval '25 hours'");

        assertThat(facts().isStalled()).isFalse();
        assertDeletedOnlyAfterOptingOut();
    }

    @Test
    void aCommandDoesNotHideThatAMonitorsAuditHasStalled() throws Exception {
        install("none");
        expiredRows("order", 2);
        newAudit(0).round(Pipeline.of(connector), () -> kafka);

        commandRound();

        assertThat(facts().isStalled()).isTrue();
    }

    private interface Job {
        void run() throws Exception;
    }

    /** How an audit loses its checkpoints. */
    enum Interruption {
        RESTART,
        RESTORE,
        RESTORE_IN_ONE_TRANSACTION
    }

    /** A restore creates the tables, and then writes every row with a new transaction id. */
    private void interrupt(Interruption interruption) throws SQLException {
        String create =
                "ALTER TABLE outbox_audit_mark RENAME TO dumped; ALTER TABLE dumped RENAME TO outbox_audit_mark";
        String load = "UPDATE outbox SET id = id; UPDATE outbox_audit_mark SET before_xid = before_xid";
        switch (interruption) {
            case RESTART -> database.run("DELETE FROM outbox_audit_mark");
            case RESTORE -> database.run(create, load);
            case RESTORE_IN_ONE_TRANSACTION -> database.run("BEGIN; " + create + "; " + load + "; COMMIT");
        }
    }

    /** A folder that does not exist has no usable space. */
    private static void withoutTemporarySpace(Job job) throws Exception {
        String folder = System.getProperty("java.io.tmpdir");
        System.setProperty("java.io.tmpdir", folder + "/" + UUID.randomUUID());
        try {
            job.run();
        } finally {
            System.setProperty("java.io.tmpdir", folder);
        }
    }

    private List<String> installBesideRows() throws SQLException {
        install("none");
        database.run("DROP TABLE outbox_audit_state, outbox_audit_mark, outbox_audit_event");
        List<String> earlier = expiredRows("order", 2);
        install("none");
        return earlier;
    }

    /** The rows have the type {@code lost}. */
    private void assertKeptUntilTheyArrive(List<String> lost) throws Exception {
        await().pollInSameThread().pollInterval(Duration.ofMillis(1)).until(() -> {
            maintain();
            return facts().missing().count() > 0
                    || database.query("SELECT id FROM outbox").isEmpty();
        });
        maintain();

        assertThat(database.query("SELECT id FROM outbox")).containsAll(lost);
        assertThat(database.query("SELECT event_id FROM outbox_audit_event")).hasSameElementsAs(lost);
        kafka.publish("outbox.event.lost", lost);
        awaitMaintained();
    }

    private void awaitOnlyUnverified(List<String> ids) throws SQLException {
        await().pollInSameThread().pollInterval(Duration.ofMillis(1)).untilAsserted(() -> {
            maintain();
            assertThat(database.query("SELECT id FROM outbox")).hasSameElementsAs(ids);
        });
        assertThat(facts().missing().count()).isZero();
        assertThat(facts().unverified().count()).isEqualTo(ids.size());
    }

    private void install(String partitionBy) throws SQLException {
        Upkeep upkeep = Upkeep.of(database, partitionBy);
        database.run(Upkeep.WITH_AUDIT);
        if (partitionBy.equals("day")) {
            table = upkeep.pastPartition(30);
        }
    }

    private List<String> expiredRows(String type, int count) throws SQLException {
        return database.query(insert(type, count, "now() - interval '30 days'"));
    }

    private void writeAndLetKafkaRemoveRecords() throws SQLException {
        kafka.publish(ORDERS, expiredRows("order", 3));
        kafka.topic(ORDERS).settings.put("retention.ms", WEEK_MS);
        kafka.topic(ORDERS).expire();
        kafka.publish(ORDERS, expiredRows("order", 3));
        kafka.publish("outbox.event.sized", expiredRows("sized", 3));
        kafka.topic("outbox.event.sized").settings.put("retention.bytes", "1000");
        kafka.topic("outbox.event.sized").expire();
        kafka.publish("outbox.event.state", expiredRows("state", 3));
        kafka.topic("outbox.event.state").settings.put("cleanup.policy", "compact");
        kafka.topic("outbox.event.state").records.remove(0);
    }

    /** Each run has a new audit, as a command does. */
    private void commandRound() throws Exception {
        newAudit(Audit.SMALL_TABLE_BYTES).roundOfCommand(Pipeline.of(connector), () -> kafka);
    }

    private void maintain() throws Exception {
        commandRound();
        runSqlAlone();
    }

    private void runSqlAlone() throws SQLException {
        database.run("CALL outbox_maintain()");
        confirm("%");
        // Maintenance must not take that for an operator who skips events.
        database.run("UPDATE outbox_slot SET unread_lsn = NULL");
    }

    private void assertDeletedOnlyAfterOptingOut() throws SQLException {
        assertThat(database.one("SELECT kept_because FROM outbox_delete_old()")).contains("require_audit");
        database.run(Upkeep.WITHOUT_AUDIT);
        awaitEmpty(this::runSqlAlone);
    }

    private void awaitMaintained() {
        awaitEmpty(this::maintain);
    }

    private void awaitEmpty(Job job) {
        await().pollInSameThread().pollInterval(Duration.ofMillis(1)).until(() -> {
            job.run();
            return !new Upkeep(database).exists(table)
                    || database.query("SELECT id FROM " + table).isEmpty();
        });
    }
}
