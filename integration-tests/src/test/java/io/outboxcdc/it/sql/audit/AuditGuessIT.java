package io.outboxcdc.it.sql.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.delivery.audit.Audit;
import io.outboxcdc.delivery.rule.DeliveryRule;
import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.rule.FactColumn;
import io.outboxcdc.delivery.rule.Outcome;
import io.outboxcdc.health.verdict.Health;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.sql.fixture.AuditedDatabase;
import io.outboxcdc.it.sql.fixture.AuditedRecovery;
import io.outboxcdc.it.sql.fixture.Recovery;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.operations.recovery.selection.Selected.RemovedCounts;
import io.outboxcdc.sql.SqlScripts;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.SQLException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** An absence that has a possible explanation neither pages nor releases its row, and a known loss has no explanation. */
@Tag("full")
class AuditGuessIT extends AuditedDatabase {

    private static final String LETTERS = "outbox.dead-letter";
    private static final String ROUTE = "transforms.outbox.route.topic.replacement";

    @Test
    void aPurgedDeadLetterTopicDoesNotExplainADeletedTopic() throws Exception {
        start();
        kafka.publish(LETTERS, write("invoice", 1));
        settle();
        kafka.topic(LETTERS).expire();
        List<String> lost = deliver(100);
        settle();

        kafka.visible.remove(ORDERS);

        assertThat(missing()).hasSameElementsAs(lost);
        assertThat(unverified()).isEmpty();
        expireAllRows();
        assertThat(database.query("SELECT id FROM outbox")).containsAll(lost);
    }

    @Test
    void aCopyInAnotherTopicIsNotADuplicateAndHidesNoLoss() throws Exception {
        start();
        List<String> delivered = deliver(2);
        List<String> lost = write("order", 1);
        kafka.publish("outbox.event.invoice", write("invoice", 1));
        for (String topic : List.of(ORDERS + "-dlt", "outbox.event.invoice")) {
            kafka.publish(topic, delivered);
            kafka.publish(topic, lost);
        }

        assertThat(missing()).isEqualTo(lost);
        assertThat(facts().duplicated().count()).isZero();
        try (AuditedRecovery recovery = recovery()) {
            assertThat(recovery.recreateSlot()).first().isEqualTo(lost.get(0));
        }
        kafka.publish("outbox.event.invoice", lost);
        assertThat(missing()).isEqualTo(lost);
    }

    @Test
    void aRetiredTopicSaysNothingAboutExpiredRecordsOfAnother() throws Exception {
        start();
        kafka.publish("outbox.event.legacy", write("legacy", 1));
        settle();
        deliver(100);
        settle();
        kafka.topic(ORDERS).expire();
        database.run("DELETE FROM outbox WHERE aggregate_type = 'legacy'");

        kafka.visible.remove("outbox.event.legacy");

        List<String> pending = write("order", 1);
        try (AuditedRecovery recovery = recovery()) {
            assertThat(recovery.explainAbsences().uncertain()).isZero();
            assertThat(recovery.recreateSlot()).isEqualTo(pending);
        }
        kafka.publish(ORDERS, pending);
        assertThat(missing()).isEmpty();
        assertThat(stage().health()).isEqualTo(Health.HEALTHY);
    }

    @Test
    void aTopicThatWasEmptyWhenItWasDeletedHasLostNothing() throws Exception {
        start();
        deliver(5);
        settle();
        kafka.topic(ORDERS).expire();
        settle();

        kafka.visible.remove(ORDERS);

        assertThat(missing()).isEmpty();
    }

    @Test
    void aTruncationLeavesTheExpiredRecordsBeforeItVerified() throws Exception {
        start();
        database.run("CREATE RULE keep AS ON DELETE TO outbox_audit_mark DO INSTEAD NOTHING");
        deliver(50);
        settle();
        kafka.topic(ORDERS).expire();
        deliver(1);
        settle();
        List<String> lost = deliver(5);
        settle();

        kafka.topic(ORDERS).truncate(51);

        assertThat(missing()).hasSameElementsAs(lost);
        try (AuditedRecovery recovery = recovery()) {
            assertThat(recovery.explainAbsences().uncertain()).isZero();
            assertThat(recovery.recreateSlot()).isEqualTo(lost);
        }
    }

    @Test
    void backdatedRowsAreMissedWithTheirTopicAlthoughOnlyASweepHadReadIt() throws Exception {
        start(SqlScripts.bundled(), 0);
        List<String> lost = database.query(insert("order", 2, "now() - interval '3 days'"));
        kafka.publish(ORDERS, lost);
        settle();
        audit = newAudit(Audit.SMALL_TABLE_BYTES);
        settle();

        kafka.visible.remove(ORDERS);

        assertThat(missing()).hasSameElementsAs(lost);
    }

    @Test
    void aTopicThatWasHiddenForAWhileIsStillMissed() throws Exception {
        start();
        List<String> lost = deliver(2);
        settle();
        kafka.visible.remove(ORDERS);
        kafka.hidden.add(ORDERS);
        assertThat(missing()).isEmpty();

        kafka.hidden.clear();

        assertThat(missing()).hasSameElementsAs(lost);
    }

    @Test
    void aDeletedDeadLetterTopicAffectsOnlyItsOwnEvents() throws Exception {
        start();
        List<String> rejected = write("invoice", 1);
        kafka.publish(LETTERS, rejected);
        deliver(5);
        settle();
        kafka.topic(ORDERS).expire();

        kafka.visible.remove(LETTERS);

        assertThat(missing()).isEqualTo(rejected);
        assertThat(unverified()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"UPDATE outbox SET payload = '[]'", "ALTER TABLE outbox ADD COLUMN filler float DEFAULT random()"
            })
    void rowsThatAreRewrittenAfterAChangedRouteAreKeptUntilTheyAreAccepted(String rewrite) throws Exception {
        start();
        List<String> rewritten = deliver(101);
        settle();
        connector.put(ROUTE, "moved.${routedByValue}");
        settle();

        database.run(rewrite);

        assertThat(missing()).isEmpty();
        assertThat(unverified()).hasSameElementsAs(rewritten);
        assertThat(stage().health()).isEqualTo(Health.NOT_MONITORED);
        assertThat(stage().detail()).contains("101 unverified", "outboxctl audit list");
        try (AuditedRecovery recovery = recovery()) {
            assertThat(recovery.explainAbsences()).isEqualTo(new RemovedCounts(0, 0));
        }
        kafka.publish("moved.order", write("order", 3));
        settle();
        expireAllRows();
        assertThat(database.query("SELECT id FROM outbox")).hasSameElementsAs(rewritten);

        assertThat(audit(0, "list --limit=2").at("/events")).hasSize(2);
        assertThat(audit(0, "accept --unverified --dry-run")
                        .at("/groups/0/events")
                        .asInt())
                .isEqualTo(101);
        audit(2, "accept --unverified");
        audit(2, "accept --yes");
        assertThat(audit(0, "accept --missing --yes").at("/accepted").asInt()).isZero();
        assertThat(audit(0, "accept --yes " + rewritten.get(0).toUpperCase(Locale.ROOT))
                        .at("/accepted")
                        .asInt())
                .isOne();
        assertThat(audit(0, "accept --unverified --yes").at("/accepted").asInt())
                .isEqualTo(100);

        assertThat(stage().health()).isEqualTo(Health.HEALTHY);
        try (AuditedRecovery recovery = recovery()) {
            assertThat(recovery.explainAbsences()).isEqualTo(new RemovedCounts(101, 0));
        }
        expireAllRows();
        assertThat(database.query("SELECT id FROM outbox")).isEmpty();
    }

    @Test
    @Tag("smoke")
    void anUnverifiedRowOutlivesItsPartitionUntilItsEventArrives() throws Exception {
        Upkeep upkeep = Upkeep.of(database, "day");
        database.run(Upkeep.WITH_AUDIT);
        String partition = upkeep.pastPartition(30);
        audit = newAudit(Audit.SMALL_TABLE_BYTES);
        round();
        List<String> purged = database.query(insert("order", 2, "now() - interval '30 days'"));
        kafka.publish(ORDERS, purged);
        kafka.topic(ORDERS).expire();
        kafka.publish("outbox.event.invoice", database.query(insert("invoice", 5, "now() - interval '30 days'")));
        assertThat(unverified()).hasSameElementsAs(purged);

        maintain();
        assertThat(database.query("SELECT id FROM " + partition)).hasSameElementsAs(purged);

        kafka.publish(ORDERS, purged);
        assertThat(unverified()).isEmpty();
        maintain();
        assertThat(database.one("SELECT to_regclass('" + partition + "')")).isEqualTo("null");
    }

    @Test
    void aCustomTransformDoesNotLetTheRowsOfAbsentEventsExpire() throws Exception {
        connector.putAll(Map.of("transforms", "outbox,enrich", "transforms.enrich.type", "com.example.Enrich"));
        start();
        deliver(2);
        List<String> absent = write("order", 3);

        assertThat(unverified()).containsExactlyInAnyOrderElementsOf(absent);
        expireAllRows();
        assertThat(database.query("SELECT id FROM outbox")).containsExactlyInAnyOrderElementsOf(absent);
    }

    @Test
    void theRowsOfATransformThatIsDeclaredToDropEventsExpire() throws Exception {
        connector.putAll(Map.of("transforms", "outbox,sample", "transforms.sample.type", "com.example.Sample"));
        connector.put("transforms.sample.outbox.neutral", "false");
        start();
        write("order", 3);
        settle();
        connector.put("transforms.sample.rate", "0.5");
        write("order", 3);

        assertThat(unverified()).isEmpty();
        expireAllRows();
        assertThat(database.query("SELECT id FROM outbox")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"statement_timeout", "idle_in_transaction_session_timeout", "idle_session_timeout"})
    void theDatabasesTimeoutsDoNotStopTheAudit(String timeout) throws Exception {
        start();
        deliver(2);
        List<String> lost = write("order", 1);
        database.run(
                "ALTER TABLE outbox ENABLE ROW LEVEL SECURITY",
                "CREATE POLICY open ON outbox TO outbox_monitor USING (true)",
                // Stands for a long scan.
                "CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.7); RETURN NEW; END'",
                "CREATE TRIGGER slow BEFORE INSERT ON outbox_audit_event FOR EACH ROW EXECUTE FUNCTION slow()",
                "ALTER ROLE outbox_monitor IN DATABASE " + database.one("SELECT current_database()") + " SET " + timeout
                        + " = 500");
        kafka.nextReadTakes = Duration.ofMillis(700);

        assertThat(missing()).isEqualTo(lost);
    }

    @Test
    void checkpointsAndFindingsInTheFirstLayoutCarryOver() throws Exception {
        start();
        List<String> verified = deliver(5);
        List<String> lost = write("invoice", 2);
        assertThat(missing()).hasSameElementsAs(lost);
        assertThat(audit(0, "list").at("/missing").asInt()).isEqualTo(2);
        kafka.publish("outbox.event.purged", write("purged", 1));
        kafka.topic("outbox.event.purged").expire();
        // The audit does not run on the tables of 0.4.0, so its rows get that layout afterwards.
        database.run(
                "ALTER TABLE outbox_audit_state DROP routed_at",
                "ALTER TABLE outbox_audit_mark DROP listed",
                "ALTER TABLE outbox_audit_event DROP reason, DROP aggregate_type, DROP created_at");
        assertThatThrownBy(this::settle).hasMessageContaining("UPGRADE_REQUIRED");

        database.apply();

        assertThat(unverified()).hasSize(1);
        assertThat(facts().progress().orElseThrow().verified()).isEqualTo(5);
        kafka.publish("outbox.event.invoice", lost);
        kafka.visible.remove(ORDERS);
        assertThat(missing()).hasSameElementsAs(verified);
    }

    @Test
    @SuppressWarnings("EnumOrdinal") // Each number stands for one set of facts.
    @Tag("smoke")
    void theRuleIsTheSameInSql() throws SQLException {
        List<Fact> facts = List.of(Fact.values());
        Map<Fact, String> bits =
                facts.stream().collect(Collectors.toMap(fact -> fact, fact -> "n & " + (1 << fact.ordinal()) + " > 0"));

        // Six facts are enough for any three cases of the rule to compete.
        List<Integer> sets = IntStream.range(0, 1 << facts.size())
                .filter(n -> Integer.bitCount(n) <= 6)
                .boxed()
                .toList();
        List<String> values =
                database.query("SELECT " + new FactColumn(bits).sql() + " FROM unnest(ARRAY" + sets + ") n");

        for (int n = 0; n < sets.size(); n++) {
            Map<Fact, String> known = new EnumMap<>(Fact.class);
            for (Fact fact : facts) {
                if ((sets.get(n) & (1 << fact.ordinal())) > 0) {
                    known.put(fact, "");
                }
            }
            assertThat(DeliveryRule.outcome(FactColumn.decode(Integer.parseInt(values.get(n)))))
                    .isEqualTo(DeliveryRule.decide(known).outcome());
        }
    }

    @Test
    @Tag("smoke")
    void theConditionForAnOutcomeSelectsTheRowsThatHaveIt() throws SQLException {
        List<Fact> facts = List.of(
                Fact.RECORD,
                Fact.ACCEPTED,
                Fact.FOUND_MISSING,
                Fact.LOST_BY_KAFKA,
                Fact.FOUND_UNVERIFIED,
                Fact.VERIFIED,
                Fact.PASSED,
                Fact.REROUTED,
                Fact.REWRITTEN,
                Fact.LETTERS_LOST);
        FactColumn column = new FactColumn(facts.stream()
                .collect(Collectors.toMap(
                        fact -> fact, fact -> "nullif(n & " + (1 << facts.indexOf(fact)) + ", 0) > 0")));

        for (Outcome outcome : Outcome.values()) {
            List<String> expected = IntStream.range(0, 1 << facts.size())
                    .filter(n -> outcome
                            == DeliveryRule.outcome(facts.stream()
                                    .filter(fact -> (n & (1 << facts.indexOf(fact))) > 0)
                                    .collect(Collectors.toSet())))
                    .mapToObj(String::valueOf)
                    .toList();

            assertThat(database.query("SELECT n FROM generate_series(0, 1023) n WHERE " + column.hasOutcome(outcome)))
                    .isEqualTo(expected);
        }
    }

    private List<String> unverified() throws Exception {
        settle();
        return database.query("SELECT event_id FROM outbox_audit_event WHERE state = 'unverified'");
    }

    private AuditedRecovery recovery() throws Exception {
        return new AuditedRecovery(Recovery.address(database), connector, kafka);
    }

    private JsonNode audit(int exitCode, String command) {
        return Outboxctl.run(
                        Map.of("JDBC_URL", database.url("outbox_monitor")),
                        ("audit " + command + " --output=json").split(" "))
                .expect(exitCode)
                .json();
    }

    private void expireAllRows() throws Exception {
        database.run(
                "ALTER TABLE outbox_upkeep DROP CONSTRAINT IF EXISTS outbox_upkeep_retention_check",
                "UPDATE outbox_upkeep SET retention = '0'");
        // A transaction in another database of the server can delay retention's own mark.
        String xid = database.one("SELECT pg_current_xact_id()");
        Awaitility.await().pollInSameThread().pollInterval(Duration.ofMillis(1)).until(() -> {
            maintain();
            return database.one("SELECT outbox_lacks_events('outbox') OR confirmed_before > " + xid
                            + " FROM outbox_retention_mark")
                    .equals("t");
        });
    }

    private void maintain() throws SQLException {
        for (int n = 0; n < 3; n++) {
            confirm("%");
            // Maintenance must not take this for an operator who skips events.
            database.run(
                    "UPDATE outbox_slot SET unread_lsn = NULL",
                    "CALL outbox_maintain()",
                    "UPDATE outbox_slot SET unread_lsn = NULL");
        }
    }
}
