package io.outboxcdc.it.sql.audit;

import io.outboxcdc.delivery.audit.Audit;
import io.outboxcdc.delivery.audit.RoutingChange;
import io.outboxcdc.health.verdict.Health;
import io.outboxcdc.it.sql.fixture.AuditedDatabase;
import io.outboxcdc.it.sql.fixture.Upkeep;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.service.PostgresUrl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What the audit must not take for a loss. */
@Tag("full")
class AuditFalseAlarmIT extends AuditedDatabase {

    @Test
    void skippedHistoryIsNotReadAndUpdatedRowsAreFound() throws Exception {
        database.apply();
        write("unpublished", 3);
        deliver(1000);
        audit = newAudit(0);
        round();
        database.run(Upkeep.WITHOUT_AUDIT, "DELETE FROM outbox_audit_mark");
        round();
        assertThat(stage().health()).isEqualTo(Health.NOT_MONITORED);
        deliver(5);
        assertThat(missing()).isEmpty();
        assertThat(kafka.recordsRead).isLessThan(50);

        database.run("UPDATE outbox SET payload = '[]' WHERE aggregate_type = 'order'");

        assertThat(missing()).isEmpty();
        assertThat(stage().health()).isEqualTo(Health.HEALTHY);
    }

    @Test
    @Tag("smoke")
    void compactionExpiryAndAclsLeaveEventsUnverified() throws Exception {
        start();
        for (String type : List.of("compacted", "expired", "undescribed", "hidden")) {
            kafka.publish("outbox.event." + type, write(type, 2));
        }
        kafka.topic("outbox.event.compacted").settings.put("cleanup.policy", "compact");
        kafka.topic("outbox.event.compacted").records.remove(0);
        kafka.topic("outbox.event.expired").expire();
        kafka.topic("outbox.event.undescribed").settings.clear();
        kafka.topic("outbox.event.undescribed").records.remove(0);
        kafka.visible.remove("outbox.event.hidden");
        kafka.hidden.add("outbox.event.hidden");

        assertThat(missing()).isEmpty();
        assertThat(facts().progress().orElseThrow().unverified()).isEqualTo(6);
        assertThat(stage().health()).isEqualTo(Health.NOT_MONITORED);

        // Expiry before a window excuses nothing in it.
        List<String> lost = write("expired", 1);
        assertThat(missing()).isEqualTo(lost);
    }

    @Test
    @Tag("smoke")
    void deadLettersAccountForRowsAndMayBeHidden() throws Exception {
        start();
        kafka.publish("outbox.dead-letter", write("order", 2));
        assertThat(missing()).isEmpty();
        assertThat(stage().health()).isEqualTo(Health.HEALTHY);

        kafka.visible.clear();
        kafka.hidden.add("outbox.dead-letter");
        assertThat(missing()).isEmpty();
        assertThat(stage().health()).isEqualTo(Health.HEALTHY);

        write("order", 1);

        assertThat(missing()).isEmpty();
        assertThat(stage().detail()).contains("outbox.dead-letter");
    }

    @Test
    void aFilterExcusesItsRowsEvenAfterItIsRemoved() throws Exception {
        connector.putAll(Map.of(
                "transforms",
                "outbox,drop",
                "transforms.drop.type",
                "org.apache.kafka.connect.transforms.Filter",
                "transforms.drop.predicate",
                "marked",
                "predicates",
                "marked",
                "predicates.marked.name",
                "internal",
                "predicates.marked.type",
                "org.apache.kafka.connect.transforms.predicates.HasHeaderKey"));
        start();
        write("order", 1);
        assertThat(missing()).isEmpty();
        write("order", 1);
        connector.put("transforms", "outbox");
        assertThat(missing()).isEmpty();

        List<String> lost = write("order", 1);
        assertThat(missing()).isEqualTo(lost);
    }

    @Test
    void aReportedDeploymentExcusesAbsentEventsOnlyIfItChangesTheRouting() throws Exception {
        start();
        DatabaseAddress address = new DatabaseAddress(PostgresUrl.parse(database.url("outbox_monitor"), Map.of()));
        Map<String, String> previous = new HashMap<>(connector);

        previous.put("poll.interval.ms", "77");
        List<String> lost = write("order", 1);
        RoutingChange.report(address, previous, connector);
        assertThat(missing()).isEqualTo(lost);

        previous.put("transforms", "outbox,drop");
        write("order", 2);
        RoutingChange.report(address, previous, connector);
        assertThat(missing()).isEqualTo(lost);
        assertThat(facts().progress().orElseThrow().unverified()).isEqualTo(2);
    }

    @Test
    void twoMonitorsCountEachEventOnceAndALogicalRestoreRestartsThem() throws Exception {
        start();
        List<Audit> monitors = List.of(audit, newAudit(0));
        Random random = new Random(1);
        for (int n = 0; n < 12; n++) {
            deliver(1);
            confirm("%");
            audit = monitors.get(random.nextInt(2));
            round();
        }
        assertThat(missing()).isEmpty();
        assertThat(facts().progress().orElseThrow().verified()).isEqualTo(12);

        database.run("UPDATE outbox SET id = id", "UPDATE outbox_audit_mark SET before_xid = before_xid");
        assertThat(facts().progress()).isEmpty();
        assertThat(missing()).isEmpty();
        assertThat(facts().progress().orElseThrow().verified()).isEqualTo(12);
    }

    @Test
    void nothingIsWrittenThatTheConnectorWouldCapture() throws Exception {
        database.run("CREATE PUBLICATION everything FOR ALL TABLES");
        connector.put("publication.name", "everything");
        connector.remove("table.include.list");

        assertThatThrownBy(this::start).hasMessageContaining("outbox_audit_state");
        assertThat(database.query("SELECT pipeline FROM outbox_audit_state")).isEmpty();
    }

    @Test
    void aCustomTransformMayDropEventsUnlessItIsDeclaredNeutral() throws Exception {
        connector.putAll(Map.of("transforms", "outbox,sample", "transforms.sample.type", "com.example.Sample"));
        kafka.topic("outbox.dead-letter");
        start();
        for (String chain : List.of("outbox,sample", "sample,outbox")) {
            connector.put("transforms", chain);
            settle();
            deliver(1);
            write("order", 1);
            assertThat(missing()).isEmpty();
            assertThat(stage().detail()).contains("transforms.sample.outbox.neutral");
        }

        connector.put("transforms.sample.outbox.neutral", "true");
        settle();
        List<String> lost = write("order", 1);
        assertThat(missing()).isEqualTo(lost);
    }
}
