package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.sql.fixture.ApplicationTables;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.operations.recovery.DiskGuard;
import io.outboxcdc.operations.recovery.DiskGuard.State;
import io.outboxcdc.operations.recovery.DiskGuard.Status;
import io.outboxcdc.operations.recovery.WalPressure;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistrations;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    private static final String TODAY = "format('public.outbox_%s', to_char(now() AT TIME ZONE 'UTC', 'YYYYMMDD'))";

    private static final String WAITING = "FROM pg_stat_activity WHERE application_name = 'Outbox dropping: outbox'";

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
        assertThat(isAnnounced()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"SELECT FROM outbox, DROPPED", "DELETE FROM outbox, KEPT", "TRUNCATE outbox, KEPT"})
    void anAdoptedOutboxKeepsTheSlotOnlyIfItsOwnerDeleted(String statement, State expected) throws Exception {
        ApplicationTables.create(database, "outbox");
        install();

        database.runAs(ApplicationTables.OWNER, Events.INSERT, statement);

        assertThat(restarted().check(DUE).state()).isEqualTo(expected);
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
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            none | DELETE FROM outbox
            none | SET ROLE outbox_owner; DELETE FROM outbox; RESET ROLE
            none | SET session_replication_role = replica; DELETE FROM outbox; RESET session_replication_role
            none | TRUNCATE outbox
            none | UPDATE outbox SET payload = '[]'
            none | ALTER TABLE outbox DISABLE TRIGGER ALL
            none | ALTER TABLE outbox DISABLE TRIGGER ALL; DELETE FROM outbox; ALTER TABLE outbox ENABLE TRIGGER ALL
            none | ALTER TABLE outbox DISABLE TRIGGER outbox_on_delete; DELETE FROM outbox; ALTER TABLE outbox ENABLE ALWAYS TRIGGER outbox_on_delete
            none | DROP TRIGGER outbox_on_delete ON outbox
            none | DROP SEQUENCE outbox_deleted_lsn; DELETE FROM outbox; CREATE SEQUENCE outbox_cdc.outbox_deleted_lsn; ALTER SEQUENCE outbox_deleted_lsn OWNER TO outbox_owner
            day  | DELETE FROM outbox
            day  | DELETE FROM $today
            day  | TRUNCATE outbox
            day  | TRUNCATE $today
            day  | DROP TABLE $today
            day  | ALTER TABLE outbox DETACH PARTITION $today
            """)
    void aRowThatMayBeGoneKeepsTheSlotUntilItIsDelivered(String partitions, String deletion) throws Exception {
        install(SqlScripts.bundled().with("outbox.partition_by", partitions), Map.of());
        database.run(Events.INSERT);
        DiskGuard guard = restarted();
        assertThat(guard.check(NEAR)).isEqualTo(Status.READY);
        database.run(deletion.replace("$today", database.one("SELECT " + TODAY)));

        assertKept(guard.check(DUE), "rows of public.outbox");
        assertKept(restarted().check(DUE), "rows of public.outbox");

        deliver();
        database.run("SELECT pg_logical_emit_message(true, 'noise', repeat('x', 100))");
        assertThat(restarted().check(DUE).state()).isEqualTo(State.DROPPED);
    }

    @Test
    void aDeletionThatCommitsLateKeepsTheSlot() throws Exception {
        install();
        database.run(Events.INSERT);
        try (Connection job = database.connect()) {
            Sql.execute(job, "BEGIN; SAVEPOINT first; DELETE FROM outbox; RELEASE first");
            deliver();
            assertThat(restarted().check(CALM).state()).isEqualTo(State.UNABLE);
            database.run(Events.INSERT);
            Sql.execute(job, "DELETE FROM outbox; COMMIT");
        }

        assertKept(restarted().check(DUE), "were deleted");
    }

    /** Its next event would exist nowhere. */
    @Test
    void aWriterThatDeletesItsOwnRowsKeepsTheSlotWhileItIsQuiet() throws Exception {
        install();
        database.run("BEGIN; " + Events.INSERT + "; DELETE FROM outbox; COMMIT");
        deliver();
        database.run("SELECT pg_logical_emit_message(true, 'noise', repeat('x', 100))");

        assertKept(restarted().check(DUE), "in the transaction that inserted them");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE ROLE purger; GRANT DELETE, TRUNCATE ON outbox TO purger",
                "DELETE FROM outbox WHERE false",
                "UPDATE outbox SET created_at = created_at - interval '1 second', payload = payload",
                "VACUUM FULL outbox",
                "ALTER DATABASE $database SET default_transaction_read_only = on",
                "SELECT pg_create_physical_replication_slot('idle_' || n, false, true) FROM generate_series("
                        + "(SELECT count(*) + 1 FROM pg_replication_slots), current_setting('max_replication_slots')::int) AS n"
            })
    void whatDeletesNoEventDoesNotKeepTheSlot(String statement) throws Exception {
        install();
        database.run(Events.INSERT, statement.replace("$database", database.name()));
        try {
            assertThat(restarted().check(DUE).state()).isEqualTo(State.DROPPED);
        } finally {
            database.run(
                    "ALTER DATABASE " + database.name() + " RESET ALL",
                    "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE temporary");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "day"})
    void retentionAndNewPartitionsDoNotKeepTheSlot(String partitions) throws Exception {
        install(SqlScripts.bundled().with("outbox.partition_by", partitions), Map.of());
        database.run(
                "UPDATE outbox_upkeep SET retention = '1 hour', make_ahead = '9 days', require_audit = false",
                "UPDATE outbox_partition SET range_from = '2020-01-01', range_to = '2020-01-02' WHERE range_to <= now()",
                "INSERT INTO outbox (aggregate_type, aggregate_id, payload, created_at) VALUES ('Order', '7', '{}', now() - interval '1 day')");
        database.run("SELECT outbox_detach_partition(closed) FROM outbox_close_partition() WHERE closed IS NOT NULL");
        await().atMost(SOON).pollInSameThread().until(() -> {
            deliver();
            database.run("CALL outbox_maintain()");
            return database.one("SELECT count(*) = 0 AND NOT EXISTS (SELECT FROM outbox_partition"
                            + " WHERE sealed_at IS NOT NULL AND dropped_at IS NULL) FROM outbox")
                    .equals("t");
        });
        database.run(Events.INSERT, "CALL outbox_maintain()");

        assertThat(database.one("SELECT last_value = watched_lsn FROM outbox_deleted_lsn, outbox_deletion"))
                .isEqualTo("t");
        assertThat(restarted().check(DUE).state()).isEqualTo(State.DROPPED);
    }

    @Test
    void defaultPrivilegesLetNoRoleHideADeletion() throws Exception {
        database.run("CREATE ROLE anon", "ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT ALL ON SEQUENCES TO anon");
        install();

        assertThat(database.one("SELECT has_sequence_privilege('anon', 'outbox_deleted_lsn', 'UPDATE')"))
                .isEqualTo("f");
    }

    @Test
    void aReplayDoesNotKeepTheSlot() throws Exception {
        install();
        database.run(Events.INSERT);
        database.apply(SqlScripts.migrations().only("migrations/replay.sql").with("outbox.replay_since", "2020-01-01"));
        try (Connection connection = database.connect()) {
            List<MappedTable> tables = OutboxTables.of(Optional.empty()).selected(connection);
            SqlTransactions.run(connection, () -> {
                ReplayQueue queue = ReplayQueue.withoutSaving(connection, tables);
                queue.select(order -> "true");
                queue.load();
                queue.move();
            });
        }

        assertThat(database.insertsInSlot()).isEqualTo(3);
        assertThat(restarted().check(DUE).state()).isEqualTo(State.DROPPED);
    }

    @Test
    void theGuardDecodesNothing() throws Exception {
        install();
        database.run(Events.INSERT, "ALTER ROLE outbox_recovery SET logical_decoding_work_mem = '64kB'");
        DiskGuard guard = restarted();

        assertThat(guard.check(NEAR)).isEqualTo(Status.READY);

        assertThat(slots()).containsExactly("outbox");
        assertThat(database.one("SELECT coalesce(sum(total_txns), 0) FROM pg_stat_replication_slots"))
                .isEqualTo("0");
    }

    /** A crash can undo the rest of the drop's transaction, but not the drop. */
    @Test
    void theLogEntryIsCommittedBeforeTheDrop() throws Exception {
        install();
        database.run(Events.INSERT);
        FutureTask<Status> drop;
        try (Connection blocker = database.connect()) {
            Sql.execute(blocker, "BEGIN; SELECT FROM outbox_slot FOR UPDATE");
            drop = dropInBackground();
            awaitRow("FROM outbox_slot_log");
            killServices();
            assertThatThrownBy(drop::get).isInstanceOf(ExecutionException.class);
        }
        assertThat(isAnnounced()).isFalse();

        database.run("SELECT pg_drop_replication_slot('outbox')");

        assertThat(isAnnounced()).isTrue();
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
            SET outbox.allow_publication_drop = on; ALTER PUBLICATION outbox DROP TABLE outbox | publication outbox
            UPDATE outbox_slot SET connector_settings = NULL     | no record
            DROP TABLE outbox_deletion                           | records no deletions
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
    void twoServicesDropTheSlotOnce() throws Exception {
        install();
        database.run(Events.INSERT);
        FutureTask<Status> first = new FutureTask<>(() -> restarted().check(DUE));
        new Thread(first).start();

        assertThat(List.of(restarted().check(DUE).state(), first.get().state())).contains(State.DROPPED);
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

        assertKept(drop.get(), "were deleted");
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
        return new DiskGuard(database.address("outbox_recovery"), "outbox");
    }

    /** Confirms all WAL. A slot's restart position follows only the checkpoints that it reads. */
    private void deliver() throws SQLException {
        for (int round = 0; round < 3; round++) {
            database.run(
                    "CHECKPOINT",
                    "SELECT FROM pg_logical_slot_get_binary_changes('outbox', NULL, NULL, 'proto_version', '1', 'publication_names', 'outbox')");
        }
    }

    /** As any monitor reads it. */
    private boolean isAnnounced() throws SQLException {
        try (Connection monitor = database.connect("outbox_monitor")) {
            return SlotRegistrations.read(monitor, TableName.OUTBOX, "outbox")
                    .orElseThrow()
                    .wasDropped();
        }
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
