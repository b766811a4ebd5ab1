package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.sql.fixture.AuditedDatabase;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.MemoryTopics;
import io.outboxcdc.it.sql.fixture.Recovery;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.operations.recovery.Rehearsal;
import io.outboxcdc.operations.recovery.selection.AbsencePolicy;
import io.outboxcdc.operations.recovery.selection.OlderRows;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.Connection;
import java.time.Instant;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** Which rows without a record are gaps, and which need an operator. All of them stay in the replay. */
@Tag("full")
class RecoveryOfAbsentRowsIT extends EachPostgresVersion {
    private static final String INSERT = "INSERT INTO outbox (aggregate_type, aggregate_id, payload, headers) ";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # transforms      | tested header | negate | headers of the absent row | duplicates
            outbox,drop       | internal  | false | {"internal": "y"} | 0
            outbox,drop       | internal  | false | {"other": "y"}    | 2000
            outbox,drop       | public    | true  | {}                | 0
            outbox,drop       | public    | true  | {"public": "y"}   | 2000
            outbox,drop       | eventType | true  | {}                | 2000
            drop,outbox       | internal  | false | {"internal": "y"} | 2000
            outbox,other,drop | internal  | false | {"internal": "y"} | 2000
            """)
    void aRowIsAGapUnlessAFilterCertainlyDropsIt(
            String transforms, String header, String negate, String headers, long duplicates) throws Exception {
        TestDatabase shop = databases.create(version);
        shop.apply();
        shop.run(
                INSERT + "VALUES ('order', 'a', '0', '" + headers + "')",
                INSERT + "SELECT 'order', 'a', '1', '{\"public\": \"y\"}' FROM generate_series(1, 2000)");

        Rehearsal plan = rehearse(
                shop,
                Map.of(
                        "transforms",
                        transforms,
                        "transforms.other.type",
                        "DropHeaders",
                        "transforms.drop.type",
                        "Filter",
                        "transforms.drop.negate",
                        negate,
                        "transforms.drop.predicate",
                        "p",
                        "predicates",
                        "p",
                        "predicates.p.type",
                        "HasHeaderKey",
                        "predicates.p.name",
                        header));

        assertThat(plan.duplicates()).isEqualTo(duplicates);
        assertThat(plan.events()).isEqualTo(duplicates + 1);
        assertThat(plan.older()).isEmpty();
    }

    @Test
    void aRowIsOlderThanTheSlotUntilARecoveryReinsertsIt() throws Exception {
        TestDatabase shop = databases.create(version);
        shop.apply();
        shop.run(
                "SELECT pg_drop_replication_slot('outbox')",
                "DELETE FROM outbox_slot",
                INSERT + "VALUES ('order', 'a', '0', '{}')");
        shop.apply(SqlScripts.bundled().with("outbox.existing_rows", "delivered"));
        shop.run(INSERT + "VALUES ('order', 'b', '0', '{}')");

        assertThat(rehearse(shop, Map.of()).older().map(OlderRows::count)).contains(1L);
        assertThat(Recovery.recover(shop, Instant.EPOCH)).isEqualTo(2);
        assertThat(rehearse(shop, Map.of()).older()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"current", "upgraded"})
    @Tag("smoke")
    void aRowThatAnEarlierSlotHadToDeliverIsAGap(String schema) throws Exception {
        database.apply();
        if (!schema.equals("current")) {
            database.run(
                    "ALTER TABLE outbox_slot DROP COLUMN first_registered_at",
                    "DELETE FROM outbox_slot",
                    Sql.script("50_grants.sql"));
        }
        database.run(
                INSERT + "VALUES ('order', 'a', '0', '{}')",
                "INSERT INTO outbox_slot_log (action, slot_name, lost) VALUES ('recreate', 'outbox', 'no event')");
        try (Connection connection = database.connect()) {
            new SlotDatabase(connection, "outbox").register("outbox");
        }
        if (schema.equals("upgraded")) {
            database.apply();
        }

        Rehearsal plan = rehearse(database, Map.of());

        assertThat(plan.events()).isOne();
        assertThat(plan.older()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"outbox_1_of_2, false", "billing, true"})
    void aNewSlotInheritsOnlyFromAShardOfItsPipeline(String earlier, boolean older) throws Exception {
        database.apply();
        database.run(
                INSERT + "VALUES ('order', 'a', '0', '{}')",
                "UPDATE outbox_slot SET slot_name = '" + earlier + "'",
                "BEGIN; SET LOCAL outbox.slot_name = 'outbox';" + Sql.script("50_grants.sql") + "COMMIT");

        assertThat(database.query("SELECT slot_name FROM outbox_slot")).containsExactlyInAnyOrder(earlier, "outbox");
        assertThat(rehearse(database, Map.of()).older().isPresent()).isEqualTo(older);
    }

    /** A dump also restores the registration, which is then older than the table. */
    @ParameterizedTest
    @CsvSource({"0, key-1 key-2 key-3", "90, key-2 key-1 key-3"})
    void aRowOlderThanItsTableKeepsItsCommitOrderUnlessItWasRestored(int registeredDaysAgo, String order)
            throws Exception {
        TestDatabase shop = databases.create(
                version, Map.of("wal_level", "logical", "synchronous_commit", "on", "track_commit_timestamp", "on"));
        shop.apply();
        String event =
                "INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload, created_at) VALUES ('order', 'a', 'key-%s', '{}', now() - interval '%s days')";
        shop.run(
                "UPDATE outbox_slot SET (registered_at, first_registered_at) = (at, at) FROM (SELECT now() - interval '"
                        + registeredDaysAgo + " days') AS given (at)",
                event.formatted(1, 0),
                event.formatted(2, 30),
                event.formatted(3, 0));

        assertThat(rehearse(shop, Map.of()).older()).isEmpty();
        for (int recovery = 0; recovery < 2; recovery++) {
            Recovery.recover(shop, Instant.EPOCH);
            assertThat(Recovery.sent(shop)).containsExactly(order.split(" "));
        }
    }

    /** Kafka has the events with the payload 1. */
    private static Rehearsal rehearse(TestDatabase shop, Map<String, String> overrides) throws Exception {
        Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
        settings.putAll(overrides);
        try (Connection connection = shop.connect()) {
            MemoryTopics kafka = new MemoryTopics();
            kafka.publish(AuditedDatabase.ORDERS, shop.query("SELECT id FROM outbox WHERE payload = '1'"));
            return kafka.rehearse(connection, settings, AbsencePolicy.of(AbsencePolicy.Mode.REPLAY_ALL));
        }
    }
}
