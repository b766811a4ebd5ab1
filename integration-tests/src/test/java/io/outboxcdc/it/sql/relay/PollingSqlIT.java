package io.outboxcdc.it.sql.relay;

import io.outboxcdc.it.sql.fixture.ConstantWriters;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.ScriptFolder;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.relay.database.IdleLock;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

/** The outbox for the relay: what is added to it, and who may do what. */
@Tag("ci")
class PollingSqlIT extends EachPostgresVersion {

    private static final List<String> COLUMNS = List.of("seq", "published_at", "attempts");
    private static final String ADDED = "SELECT attname FROM pg_attribute WHERE attrelid = 'outbox'::regclass"
            + " AND attname IN ('seq', 'published_at', 'attempts') ORDER BY attnum";
    private static final String STATE = """
            SELECT format('%s %s %s %s', oid::regclass, relowner::regrole, relacl, reloptions) FROM pg_class
                WHERE relname ~ '^outbox'
            UNION ALL SELECT format('%s %s %s', attname, atttypid::regtype, attacl) FROM pg_attribute
                WHERE attrelid = 'outbox'::regclass AND attnum > 0
            UNION ALL SELECT format('%s %s', conname, pg_get_constraintdef(oid)) FROM pg_constraint
                WHERE conrelid = 'outbox'::regclass
            UNION ALL SELECT s::text FROM outbox_shard s
            UNION ALL SELECT tgname FROM pg_trigger
            UNION ALL SELECT format('%s %s', oid::regprocedure, proowner::regrole) FROM pg_proc WHERE proname LIKE 'outbox%'
            UNION ALL SELECT r::text FROM pg_publication_rel r
            ORDER BY 1""";

    @Test
    void itIsOffUnlessRequested() throws SQLException {
        database.apply();

        assertThat(database.query(ADDED)).isEmpty();
        assertThat(database.query("SELECT proname FROM pg_proc WHERE proname LIKE 'outbox_shard%'"))
                .isEmpty();
        assertThat(database.query("SELECT rolname FROM pg_roles WHERE rolname = 'outbox_relay'"))
                .isEmpty();
    }

    @Test
    void applyingItAgainChangesNothingAndOffLeavesIt() throws SQLException {
        database.apply(polling());
        List<String> state = database.query(STATE);

        database.apply(polling());
        database.apply();

        assertThat(database.query(ADDED)).isEqualTo(COLUMNS);
        assertThat(database.query(STATE)).isEqualTo(state).hasSizeGreaterThan(15);
    }

    @Test
    void applyingItAgainDoesNotWaitForAnOpenWriter() throws SQLException {
        database.apply(polling());
        try (Connection writer = database.connect();
                Statement insert = writer.createStatement();
                Connection installer = database.connect();
                Statement setting = installer.createStatement()) {
            writer.setAutoCommit(false);
            insert.execute(Events.INSERT);
            setting.execute("SET lock_timeout = '200ms'");

            polling().applyTo(installer);

            writer.commit();
        }
    }

    @Test
    @Tag("smoke")
    void withoutASlotItNeedsNoReplicationAndLetsWritersIn(@TempDir Path folder) throws Exception {
        withoutSlot(folder).applyTo(database.connect());
        database.run("CREATE ROLE shop LOGIN", "GRANT outbox_writer TO shop");

        database.runAs("shop", Events.INSERT);

        assertThat(database.query("SELECT seq FROM outbox WHERE published_at IS NULL AND attempts = 0"))
                .containsExactly("2");
    }

    @Test
    void withASlotRowsAreTheConnectorsFromTheStart() throws SQLException {
        database.apply();
        database.run(Events.INSERT);

        database.apply(polling());
        database.run(Events.INSERT);

        assertThat(database.query("SELECT seq FROM outbox WHERE published_at IS NULL"))
                .isEmpty();
        assertThat(database.insertsInSlot()).isEqualTo(2);
    }

    /** Else a slot would be made that nobody reads, and retention would go by it. */
    @Test
    void withTheRelayNoSlotIsCreatedAndNoUnpublishedRowIsDeleted() throws SQLException {
        database.apply(polling());
        database.run(
                "ALTER TABLE outbox ALTER COLUMN published_at DROP DEFAULT",
                Events.INSERT,
                "UPDATE outbox SET created_at = now() - interval '1 year'");

        assertThatThrownBy(() -> database.apply(polling())).hasMessageContaining("the polling relay publishes");
        assertThat(database.query("SELECT deleted || ': ' || kept_because FROM outbox_delete_old()"))
                .singleElement(STRING)
                .startsWith("0: the polling relay publishes");
    }

    /** Events that predate the relay must keep their order, and must not block its installation. */
    @Test
    void rowsThatAreThereAlreadyAreNumberedAsTheyWereWrittenThoughLaterOnesFillGaps() throws SQLException {
        database.apply();
        database.run(
                "ALTER TABLE outbox DROP CONSTRAINT outbox_event_legal",
                "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload)"
                        + " VALUES (gen_random_uuid(), 'a b', '7', '{\"n\": 0}')");
        database.apply();
        for (int n = 1; n <= 60; n++) {
            database.run(insertLarge(n), insertLarge(-n));
            if (n == 30) {
                database.run("DELETE FROM outbox WHERE payload->>'n' LIKE '-%'", "VACUUM outbox");
            }
        }
        database.run("DELETE FROM outbox WHERE payload->>'n' LIKE '-%'");
        List<String> written =
                IntStream.rangeClosed(0, 60).mapToObj(String::valueOf).toList();
        assertThat(database.query("SELECT payload->>'n' FROM outbox ORDER BY ctid"))
                .isNotEqualTo(written);

        database.apply(polling());

        assertThat(database.query("SELECT payload->>'n' FROM outbox ORDER BY seq"))
                .isEqualTo(written);
        database.run(Events.INSERT);
        assertThat(database.one("SELECT seq FROM outbox WHERE payload->>'n' IS NULL"))
                .isEqualTo("62");
    }

    private static String insertLarge(int n) {
        return "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) VALUES (gen_random_uuid(), 'order', '7',"
                + " jsonb_build_object('n', " + n + ", 'text', repeat('x', 1000)))";
    }

    @Test
    void thePublicationDoesNotHaveTheRelaysColumns() throws SQLException {
        database.apply(polling());
        database.apply(polling());

        if (version.isAtLeast(15)) {
            assertThat(database.one("SELECT attnames::text FROM pg_publication_tables WHERE pubname = 'outbox'"))
                    .doesNotContain("seq", "published_at", "attempts");
        }
    }

    @Test
    void theRelaysRoleMarksAndDeletesAndDoesNothingElse(@TempDir Path folder) throws Exception {
        withoutSlot(folder).applyTo(database.connect());
        database.run(Events.INSERT);

        database.runAs(
                "outbox_relay",
                "UPDATE outbox SET attempts = attempts + 1",
                "UPDATE outbox SET published_at = now()",
                "UPDATE outbox_shard SET owner = 'x', epoch = epoch + 1",
                "SELECT shard FROM outbox_shard FOR UPDATE SKIP LOCKED",
                "DELETE FROM outbox");
        for (String forbidden : List.of(
                Events.INSERT,
                "UPDATE outbox SET payload = '{}'",
                "TRUNCATE outbox",
                "DELETE FROM outbox_shard",
                "DELETE FROM outbox_slot")) {
            assertThatThrownBy(() -> database.runAs("outbox_relay", forbidden))
                    .as(forbidden)
                    .hasMessageContaining("permission denied");
        }
    }

    @Test
    void onlyTheRelayCanMarkARowThatViolatesTheCheck(@TempDir Path folder) throws Exception {
        SqlScripts scripts = withoutSlot(folder);
        scripts.applyTo(database.connect());
        database.run(
                "ALTER TABLE outbox DROP CONSTRAINT outbox_event_legal",
                "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload)"
                        + " VALUES (gen_random_uuid(), 'a b', '7', '{}')");
        scripts.applyTo(database.connect());

        assertThatThrownBy(() -> database.run("UPDATE outbox SET published_at = now()"))
                .hasMessageContaining("outbox_aggregate_type_legal");
        database.runAs("outbox_relay", "UPDATE outbox SET published_at = now()");
    }

    /** Else a row that breaks the new limit keeps its shard from going on. */
    @Test
    void theRelayMarksEveryRowAlsoAfterTheLimitsWereChanged(@TempDir Path folder) throws Exception {
        SqlScripts scripts = withoutSlot(folder);
        scripts.applyTo(database.connect());
        database.run(Events.insertWith("payload", "to_jsonb(repeat('x', 5000))"));

        scripts.with("outbox.max_record_bytes", "1000").applyTo(database.connect());

        database.runAs("outbox_relay", "UPDATE outbox SET published_at = now()");
        assertThatThrownBy(() -> database.run(Events.insertWith("payload", "to_jsonb(repeat('x', 5000))")))
                .hasMessageContaining("outbox_record_size");
    }

    /** Some take from PUBLIC the right to execute new functions. */
    @Test
    void writersNeedNoPrivilegesOfTheirOwnOnFunctions(@TempDir Path folder) throws Exception {
        database.run("ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC");
        try {
            withoutSlot(folder).applyTo(database.connect());
        } finally {
            database.run("ALTER DEFAULT PRIVILEGES GRANT EXECUTE ON FUNCTIONS TO PUBLIC");
        }
        database.run("CREATE ROLE shop LOGIN", "GRANT outbox_writer TO shop");

        database.runAs("shop", Events.INSERT);
        database.runAs("outbox_relay", "UPDATE outbox SET published_at = now()");
    }

    @Test
    void writersDoNotWaitForALongQueryWhileTheOutboxIsAltered() throws Exception {
        database.apply(polling());
        try (Connection reader = database.connect();
                Statement query = reader.createStatement();
                Connection installer = database.connect();
                ConstantWriters writers = ConstantWriters.start(database, 2, "2s")) {
            reader.setAutoCommit(false);
            query.execute("SELECT count(*) FROM outbox");
            CompletableFuture<?> altered = CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return polling()
                                    .with("outbox.max_record_bytes", "2000000")
                                    .with("outbox.polling_notify", "off")
                                    .applyTo(installer);
                        } catch (SQLException e) {
                            throw new CompletionException(e);
                        }
                    },
                    Thread.ofPlatform()::start);
            query.execute("SELECT pg_sleep(4)");
            assertThat(altered).isNotDone();

            reader.commit();
            altered.join();
            assertThat(writers.failures()).isEmpty();
        }
    }

    @Test
    void theNumberOfShardsIsKept(@TempDir Path folder) throws Exception {
        SqlScripts scripts = withoutSlot(folder);
        scripts.with("outbox.polling_shards", "7").applyTo(database.connect());
        scripts.applyTo(database.connect());

        assertThat(database.one("SELECT count(*) FROM outbox_shard")).isEqualTo("7");
        assertThatThrownBy(() -> scripts.with("outbox.polling_shards", "8").applyTo(database.connect()))
                .hasMessageContaining("the outbox has 7 shards");
        database.run("INSERT INTO outbox (id, aggregate_type, aggregate_id, payload)"
                + " SELECT gen_random_uuid(), 'order', n::text, '{}' FROM generate_series(1, 7000) n");
        assertThat(database.query("SELECT count(*) FROM outbox GROUP BY outbox_shard_of(aggregate_id, 7)"))
                .hasSize(7)
                .allSatisfy(count -> assertThat(Integer.parseInt(count)).isBetween(800, 1_200));
    }

    @Test
    @Tag("smoke")
    void writersCallAShardThatSleepsAndNoOther(@TempDir Path folder) throws Exception {
        withoutSlot(folder).applyTo(database.connect());
        int shard = Integer.parseInt(database.one("SELECT outbox_shard_of('7', 4)"));
        try (Connection relay = database.connect();
                Statement listen = relay.createStatement()) {
            listen.execute("LISTEN outbox");
            IdleLock sleep = new IdleLock(relay, TableName.OUTBOX, shard);

            assertThat(callsAfter(relay, Events.INSERT)).isEmpty();
            assertThat(new IdleLock(relay, TableName.OUTBOX, (shard + 1) % 4).begin())
                    .isTrue();
            assertThat(callsAfter(relay, Events.INSERT)).isEmpty();
            assertThat(sleep.begin()).isTrue();
            assertThat(callsAfter(relay, Events.INSERT)).containsExactly("");
            sleep.end();
            assertThat(callsAfter(relay, Events.INSERT)).isEmpty();
        }
    }

    /** Else nobody would call when it commits. */
    @Test
    void aShardStaysAwakeWhileAWritersTransactionIsOpen(@TempDir Path folder) throws Exception {
        withoutSlot(folder).applyTo(database.connect());
        int shard = Integer.parseInt(database.one("SELECT outbox_shard_of('7', 4)"));
        try (Connection relay = database.connect();
                Connection writer = database.connect();
                Statement insert = writer.createStatement()) {
            IdleLock sleep = new IdleLock(relay, TableName.OUTBOX, shard);
            writer.setAutoCommit(false);
            insert.execute(Events.INSERT);

            assertThat(sleep.begin()).isFalse();
            writer.commit();
            assertThat(sleep.begin()).isTrue();
        }
    }

    @Test
    void eventsForTheConnectorNotifyNoRelay() throws Exception {
        database.apply(polling());
        int shard = Integer.parseInt(database.one("SELECT outbox_shard_of('7', 4)"));
        try (Connection relay = database.connect();
                Statement listen = relay.createStatement()) {
            listen.execute("LISTEN outbox");
            assertThat(new IdleLock(relay, TableName.OUTBOX, shard).begin()).isTrue();

            assertThat(callsAfter(relay, Events.INSERT)).isEmpty();
        }
    }

    /** The payloads that come before one that is sent afterwards. */
    private List<String> callsAfter(Connection listener, String statement) throws SQLException {
        database.run(statement, "NOTIFY outbox, 'end'");
        List<String> payloads = new ArrayList<>();
        while (!payloads.contains("end")) {
            for (PGNotification each : listener.unwrap(PGConnection.class).getNotifications(0)) {
                payloads.add(each.getParameter());
            }
        }
        return payloads.subList(0, payloads.indexOf("end"));
    }

    @Test
    void callingCanBeSwitchedOff(@TempDir Path folder) throws Exception {
        SqlScripts scripts = withoutSlot(folder);
        scripts.applyTo(database.connect());
        assertThat(database.query("SELECT tgname FROM pg_trigger")).contains("outbox_wake_relays");

        scripts.with("outbox.polling_notify", "off").applyTo(database.connect());
        assertThat(database.query("SELECT tgname FROM pg_trigger")).doesNotContain("outbox_wake_relays");
    }

    /** PostgreSQL prepares no transaction that has notified, and a writer notifies only now and then. */
    @Test
    void aWriterThatCommitsInTwoPhasesNeedsCallingSwitchedOff(@TempDir Path folder) throws Exception {
        String[] write = {"BEGIN", Events.INSERT, "PREPARE TRANSACTION 'order'"};
        SqlScripts scripts = withoutSlot(folder);
        scripts.applyTo(database.connect());
        int shard = Integer.parseInt(database.one("SELECT outbox_shard_of('7', 4)"));
        try (Connection relay = database.connect()) {
            assertThat(new IdleLock(relay, TableName.OUTBOX, shard).begin()).isTrue();
            assertThatThrownBy(() -> database.runAs("postgres", write)).hasMessageContaining("NOTIFY");

            scripts.with("outbox.polling_notify", "off").applyTo(database.connect());

            database.runAs("postgres", write);
            database.run("COMMIT PREPARED 'order'");
        }
        assertThat(database.one("SELECT count(*) FROM outbox")).isEqualTo("1");
    }

    @Test
    void invalidSetupsAreRefusedWithAFix() throws SQLException {
        for (Map.Entry<String, String> wrong : Map.of(
                        "outbox.polling", "perhaps", "outbox.polling_shards", "65", "outbox.polling_notify", "x")
                .entrySet()) {
            assertThatThrownBy(() -> database.apply(polling().with(wrong.getKey(), wrong.getValue())))
                    .hasMessageContaining(wrong.getKey());
        }
        database.run("DROP TABLE outbox CASCADE");
        assertThatThrownBy(() -> database.apply(polling().with("outbox.partition_by", "day")))
                .hasMessageContaining("table public.outbox is partitioned");
    }

    @Test
    void unrelatedColumnsWithTheSameNamesAreLeftAlone() throws SQLException {
        database.apply();
        database.run("ALTER TABLE outbox ADD COLUMN seq int");

        assertThatThrownBy(() -> database.apply(polling())).hasMessageContaining("column seq is integer");
    }

    private static SqlScripts polling() {
        return SqlScripts.inFolder(TestDatabase.SCRIPTS).with("outbox.polling", "on");
    }

    /** What sql/README.md says to apply where there is no logical replication. */
    private static SqlScripts withoutSlot(Path folder) throws IOException {
        return ScriptFolder.only(folder, "10_roles.sql", "15_event_rules.sql", "20_outbox.sql", "65_polling.sql")
                .with("outbox.polling", "on");
    }
}
