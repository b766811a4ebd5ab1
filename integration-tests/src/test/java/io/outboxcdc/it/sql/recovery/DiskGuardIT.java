package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.operations.recovery.DiskGuard;
import io.outboxcdc.operations.recovery.DiskGuard.State;
import io.outboxcdc.operations.recovery.DiskGuard.Status;
import io.outboxcdc.operations.recovery.WalPressure;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

import static io.outboxcdc.it.fixture.OperatedPipeline.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** The slot goes before the disk fills only if the outbox can replace it. Neither Kafka nor Kafka Connect exists here. */
@Tag("ci")
class DiskGuardIT extends EachPostgresVersion {
    private static final WalPressure CALM = pressure(0);
    private static final WalPressure NEAR = pressure(50);
    private static final WalPressure DUE = pressure(90);

    private static final String MANY = """
            INSERT INTO outbox (id, aggregate_type, aggregate_id, payload)
            SELECT gen_random_uuid(), 'Order', n, '{}' FROM generate_series(1, 11000) n""";

    private static final String WAITING = "FROM pg_stat_activity WHERE application_name = 'Outbox dropping: outbox'";

    private final List<DiskGuard> guards = new ArrayList<>();

    @AfterEach
    void closeGuards() throws SQLException {
        for (DiskGuard guard : guards) {
            guard.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "day"})
    void aRestartedServiceDropsOnlyItsOwnSlotAndRetentionWaits(String partitions) throws Exception {
        install(SqlScripts.bundled().with("outbox.partition_by", partitions), Map.of());
        database.run("SELECT pg_create_logical_replication_slot('neighbour', 'pgoutput')", Events.INSERT);
        DiskGuard guard = restarted();

        assertThat(guard.check(NEAR)).isEqualTo(Status.READY);
        assertUntouched();
        database.run(Events.INSERT);
        assertThat(guard.check(DUE).state()).isEqualTo(State.DROPPED);

        await().atMost(SOON).until(this::slots, List.of("neighbour")::equals);
        assertRecorded();
        assertThat(database.one("SELECT count(*) FROM outbox")).isEqualTo("2");
        assertThat(restarted().check(CALM).state()).isEqualTo(State.DROPPED);
    }

    @Test
    void noSecretIsRemembered() throws Exception {
        install(
                SqlScripts.bundled(),
                Map.of(
                        "database.password", "hush",
                        "producer.override.sasl.jaas.config", "hush",
                        "transforms", "outbox,seal",
                        "transforms.seal.type", "org.example.Seal",
                        "transforms.seal.key", "hush"));

        assertThat(database.one("SELECT connector_settings FROM outbox_slot"))
                .contains("OutboxConnector")
                .doesNotContain("hush");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRowThatWasDeletedBeforeDeliveryKeepsTheSlot(boolean afterFirstReading) throws Exception {
        install();
        database.run(MANY, Events.INSERT);
        DiskGuard guard = restarted();
        if (afterFirstReading) {
            assertThat(guard.check(NEAR)).isEqualTo(Status.READY);
        }
        database.run("DELETE FROM outbox WHERE event_type = 'OrderPlaced'");

        assertKept(guard.check(DUE), "1 event deleted");
    }

    @Test
    void aRowThatWasDeletedAfterDeliveryDoesNot() throws Exception {
        install();
        database.run(Events.INSERT);
        DiskGuard guard = restarted();
        guard.check(NEAR);
        database.run("SELECT pg_replication_slot_advance('outbox', pg_current_wal_lsn())", "DELETE FROM outbox");
        database.run(Events.INSERT);

        assertThat(guard.check(DUE).state()).isEqualTo(State.DROPPED);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            connector.class                  | io.debezium.connector.postgresql.PostgresConnector | OutboxConnector
            transforms.outbox.message.prefix | outbox                                             | only in the WAL
            snapshot.mode                    | when_needed                                        | snapshot
            lsn.flush.mode                   | connector_and_driver                               | reinsert
            slot.name                        | another                                            | has read this slot
            """)
    void aConnectorThatCouldNotRecoverKeepsTheSlot(String key, String value, String reason) throws Exception {
        install(SqlScripts.bundled(), Map.of(key, value));
        database.run(Events.INSERT);

        assertThat(restarted().check(CALM).state()).isEqualTo(State.UNABLE);
        assertKept(restarted().check(DUE), reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CREATE ROLE purger; GRANT DELETE ON outbox TO purger | purger
            SET outbox.allow_publication_drop = on; ALTER PUBLICATION outbox DROP TABLE outbox | publication outbox
            UPDATE outbox_slot SET connector_settings = NULL     | no record
            UPDATE outbox_slot SET receipt = NULL                | has read this slot
            """)
    void aChangeOfTheDatabaseAfterTheFirstReadingKeepsTheSlot(String change, String reason) throws Exception {
        install();
        database.run(Events.INSERT);
        DiskGuard guard = restarted();
        assertThat(guard.check(NEAR)).isEqualTo(Status.READY);
        database.run(change);

        assertKept(guard.check(DUE), reason);
    }

    @Test
    void aTableFreeEventKeepsTheSlotWhateverIsRemembered() throws Exception {
        install(SqlScripts.bundled().with("outbox.table_free", "on"), Map.of());
        database.run("SELECT outbox_emit('Order', '7', 'OrderPlaced', '{}')");

        assertKept(restarted().check(DUE), "outbox_emit");
    }

    @Test
    void aSecondServiceLeavesTheSlotToTheFirstUntilThatIsKilled() throws Exception {
        install();
        database.run(Events.INSERT);
        restarted().check(NEAR);
        DiskGuard second = restarted();

        assertThat(second.check(DUE)).isEqualTo(Status.READY);
        assertUntouched();

        killServices();
        assertThat(second.check(DUE).state()).isEqualTo(State.DROPPED);
        assertRecorded();
    }

    @Test
    void aServiceThatIsKilledWhileItWaitsForTheReaderChangesNothing() throws Exception {
        install();
        database.run(Events.INSERT);
        FutureTask<Status> next;
        try (Connection reader = database.replicate("postgres")) {
            TestDatabase.outboxStream(reader).start();
            FutureTask<Status> killed = dropInBackground();
            killServices();
            assertThatThrownBy(killed::get).isInstanceOf(ExecutionException.class);
            assertUntouched();

            next = dropInBackground();
            reader.abort(Runnable::run);
        }

        assertThat(next.get().state()).isEqualTo(State.DROPPED);
        assertRecorded();
    }

    @Test
    void aReaderThatConfirmsAtTheLastMomentKeepsItsSlot() throws Exception {
        install();
        database.run(Events.INSERT);
        try (Connection reader = database.replicate("postgres")) {
            var stream = TestDatabase.outboxStream(reader).start();
            FutureTask<Status> drop = dropInBackground();
            for (int message = 0; message < 4; message++) {
                stream.read();
            }
            stream.setFlushedLSN(stream.getLastReceiveLSN());
            stream.forceUpdateStatus();

            assertKept(drop.get(), "a client is reading it");
            reader.abort(Runnable::run);
        }
    }

    @Test
    void aSlotThatARecoveryHasJustCreatedIsNotTakenForTheOldOne() throws Exception {
        install();
        database.run(Events.INSERT);
        WalPressure stale = new WalPressure(
                90L << 30, List.of(), OptionalLong.of(100L << 30), OptionalDouble.empty(), false, false);

        assertThat(restarted().check(stale)).isEqualTo(Status.READY);
        assertUntouched();
    }

    @Test
    void aRowThatIsDeletedWhileARecoveryHoldsTheLockKeepsTheSlot() throws Exception {
        install();
        database.run(Events.INSERT);
        FutureTask<Status> drop = new FutureTask<>(() -> restarted().check(DUE));
        try (Connection recovery = database.connect()) {
            AdvisoryLock.slotRecovery("outbox").acquire(recovery);
            new Thread(drop).start();
            awaitRow("FROM pg_stat_activity WHERE usename = 'outbox_recovery' AND query ~ 'pg_try_advisory_lock'");
            database.run("DELETE FROM outbox");
        }

        assertKept(drop.get(), "1 event deleted");
    }

    private void install() throws Exception {
        install(SqlScripts.bundled(), Map.of());
    }

    /** Leaves what a task and a monitor have recorded before an outage. */
    private void install(SqlScripts scripts, Map<String, String> overrides) throws Exception {
        database.apply(scripts);
        database.run(
                "CREATE ROLE outbox_recovery LOGIN REPLICATION IN ROLE outbox_owner",
                "UPDATE outbox_slot SET receipt = '{\"connector\": \"outbox\"}'");
        Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
        settings.put("database.dbname", database.name());
        settings.putAll(overrides);
        DiskGuard first = restarted();
        first.remember("outbox", Pipeline.of(settings));
        first.check(CALM);
    }

    private DiskGuard restarted() {
        DiskGuard guard = new DiskGuard(
                new DatabaseAddress(PostgresUrl.parse(database.url("outbox_recovery"), Map.of())), "outbox");
        guards.add(guard);
        return guard;
    }

    private FutureTask<Status> dropInBackground() {
        DiskGuard guard = restarted();
        FutureTask<Status> drop = new FutureTask<>(() -> guard.check(DUE));
        new Thread(drop).start();
        awaitRow(WAITING + " AND query ~ '^DO'");
        return drop;
    }

    private void awaitRow(String from) {
        await().atMost(SOON).until(() -> !database.query("SELECT 1 " + from).isEmpty());
    }

    private void killServices() throws SQLException {
        database.run("SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE usename = 'outbox_recovery'");
        assertThat(slots()).containsExactly("outbox");
    }

    private void assertKept(Status status, String reason) throws SQLException {
        assertThat(status.state()).isEqualTo(State.KEPT);
        assertThat(status.reason()).contains(reason);
        assertUntouched();
    }

    private void assertUntouched() throws SQLException {
        assertThat(slots()).contains("outbox");
        assertThat(database.one("SELECT owes_events FROM outbox_slot")).isEqualTo("f");
        assertThat(database.query("SELECT action FROM outbox_slot_log")).isEmpty();
    }

    private void assertRecorded() throws SQLException {
        assertThat(slots()).doesNotContain("outbox");
        assertThat(database.one("SELECT owes_events FROM outbox_slot")).isEqualTo("t");
        assertThat(database.query("SELECT action FROM outbox_slot_log")).containsExactly("emergency drop");
    }

    private List<String> slots() throws SQLException {
        return database.query("SELECT slot_name FROM pg_replication_slots WHERE database = current_database()");
    }

    /** On a disk of 100 bytes, since any event retains that much. */
    private static WalPressure pressure(long retained) {
        return new WalPressure(retained, List.of(), OptionalLong.of(100), OptionalDouble.empty(), false, false);
    }
}
