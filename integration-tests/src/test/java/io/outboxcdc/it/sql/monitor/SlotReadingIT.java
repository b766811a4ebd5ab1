package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.health.read.PostgresReader;
import io.outboxcdc.health.state.ConnectorView;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.OutboxFacts;
import io.outboxcdc.health.state.OutboxFacts.Partition;
import io.outboxcdc.health.state.PublicationFacts;
import io.outboxcdc.health.state.Retention;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.SlotFacts;
import io.outboxcdc.health.state.SlotFacts.Decoding;
import io.outboxcdc.health.state.SlotMemory;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.StateDecision;
import io.outboxcdc.health.state.StateFinding;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.health.state.TimeLag;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.PublicationGuard;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.offset.Cadence;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.replication.PGReplicationStream;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

/** What the monitor reads as a role with pg_monitor alone, from servers that are really in the state. */
@Tag("ci")
class SlotReadingIT extends EachPostgresVersion {

    private static final Map<String, String> SETTINGS = Map.of(
            "wal_level", "logical",
            "synchronous_commit", "on",
            "max_slot_wal_keep_size", "16MB",
            "min_wal_size", "32MB",
            "max_wal_size", "32MB",
            "max_prepared_transactions", "4",
            "logical_decoding_work_mem", "64kB");

    @SuppressWarnings("NullAway.Init") // before each test
    private PostgresReader reader;

    @BeforeEach
    @Override
    public void createDatabase() throws SQLException {
        database = databases.create(version, SETTINGS);
        database.apply();
        reader = reader("outbox_monitor");
    }

    @AfterEach
    void close() {
        reader.close();
    }

    private PostgresReader reader(String user) {
        return reader(user, "public.outbox");
    }

    private PostgresReader reader(String user, String table) {
        return new PostgresReader(TestMonitors.target(
                "test",
                database.url(user),
                user,
                List.of(new ExpectedSlot(
                        "test", "outbox", "outbox", table, Optional.empty(), false, Optional.empty(), Set.of())),
                List.of()));
    }

    private static ExpectedSlot expected() {
        return TestMonitors.shippedSlot("test", false);
    }

    /** {@code pg_monitor} does not include USAGE on the schema. */
    @Test
    void anOutboxInASchemaThatTheMonitorMayNotUseIsSeen() throws SQLException {
        database.run("CREATE SCHEMA sales");
        database.run("CREATE TABLE sales.\"Out box\" (id int)");
        reader.close();
        reader = reader("outbox_monitor", "sales.\"Out box\"");

        PublicationFacts publication = requireNonNull(read().publications().get("outbox"));

        assertThat(publication.problem())
                .hasValueSatisfying(problem -> assertThat(problem).doesNotContain("does not exist"));
    }

    @Test
    void thePartitionsOfAnOutboxInASchemaThatTheMonitorMayNotUseAreSeen() throws SQLException {
        database.run(
                "CREATE SCHEMA branch",
                "CREATE TABLE branch.outbox (created_at timestamptz) PARTITION BY RANGE (created_at)",
                "CREATE TABLE branch.past PARTITION OF branch.outbox FOR VALUES FROM ('2020-01-01') TO ('2021-01-01')",
                "REVOKE USAGE ON SCHEMA public FROM PUBLIC, outbox_monitor");
        reader.close();
        reader = reader("outbox_monitor", "branch.outbox");

        ServerFacts facts = read();

        OutboxFacts outbox = requireNonNull(facts.outboxes().get("outbox"));
        assertThat(outbox.partitions()).extracting(Partition::name).containsExactly("past");
        assertThat(outbox.aheadRatio()).hasValue(0);
        assertThat(facts.relay()).as("of a relay that nobody has").isEmpty();
        database.run("DROP SCHEMA branch CASCADE");
    }

    @Test
    @Tag("smoke")
    void aFreshOutboxIsReadWhole() throws SQLException {
        database.run(Events.INSERT);

        ServerFacts facts = read();

        SlotFacts slot = requireNonNull(facts.slots().get("outbox"));
        assertThat("PG" + facts.majorVersion()).isEqualTo(version.name());
        assertThat(facts.settings().walLevel()).isEqualTo("logical");
        assertThat(facts.settings().maxSlotWalKeepBytes()).hasValue(16L * 1024 * 1024);
        assertThat(facts.settings().maxWalBytes()).isEqualTo(32L * 1024 * 1024);
        assertThat(facts.settings().walSenderTimeoutMillis()).isEqualTo(60_000);
        assertThat(facts.wal().bytes()).isGreaterThanOrEqualTo(facts.settings().walSegmentBytes());
        assertThat(facts.wal().diskFree()).isEmpty();
        assertThat(facts.systemIdentifier()).isNotEmpty();
        assertThat(facts.timeline()).isEqualTo(1);
        assertThat(slot.active()).isFalse();
        assertThat(slot.isLost()).isFalse();
        assertThat(slot.unconfirmedBytes(facts.flushed())).isPositive();
        assertThat(slot.retainedBytes(facts.head())).isGreaterThanOrEqualTo(slot.unconfirmedBytes(facts.flushed()));
        assertThat(slot.slot().failover()).isEqualTo(version.isAtLeast(17));
        assertThat(requireNonNull(facts.publications().get("outbox")).oid()).isPresent();
        assertThat(facts.holders()).isNotEmpty();
        assertThat(state().state()).isEqualTo(SlotState.INACTIVE);
    }

    /** Imitates a managed service that refuses a statistics function. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "pg_ls_waldir",
                "pg_ls_archive_statusdir",
                "pg_stat_get_wal",
                "pg_stat_get_archiver",
                "pg_stat_get_replication_slot",
                "pg_ls_replslotdir",
                "pg_control_system",
                "pg_control_checkpoint",
                "pg_walfile_name"
            })
    void aRefusedFunctionCostsOnlyItsOwnFact(String function) throws SQLException {
        String row = " WHERE proname = '" + function + "'";
        List<String> privileges = database.query("SELECT quote_nullable(proacl) FROM pg_proc" + row);
        assumeThat(privileges).as("the function exists").hasSize(1);
        database.run(Events.INSERT, "UPDATE pg_proc SET proacl = '{postgres=X/postgres}'" + row);
        try {
            ServerFacts facts = read();

            assertThat(state().state()).isEqualTo(SlotState.INACTIVE);
            assertThat(facts.wal().bytes()).isPositive();
            assertThat(facts.timeline()).isEqualTo(1);
            assertThat(facts.systemIdentifier().isEmpty()).isEqualTo(function.equals("pg_control_system"));
            assertThat(requireNonNull(facts.slots().get("outbox")).decoding().isEmpty())
                    .isEqualTo(function.equals("pg_stat_get_replication_slot"));
        } finally {
            database.run("UPDATE pg_proc SET proacl = " + privileges.get(0) + row);
        }
    }

    @Test
    void itIsKnownByItsName() throws SQLException {
        read();

        assertThat(database.query("SELECT application_name FROM pg_stat_activity WHERE usename = 'outbox_monitor'"))
                .containsExactly("slot-monitor");
    }

    @Test
    void aDroppedSlotIsMissingEvenIfAnotherDatabaseHasItsName() throws SQLException {
        TestDatabase other = databases.create(version, SETTINGS);
        database.run("SELECT pg_drop_replication_slot('outbox')");
        assertThat(state().state()).isEqualTo(SlotState.MISSING);

        other.run("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
        assertThat(state().state()).isEqualTo(SlotState.MISSING);
    }

    /** PostgreSQL renames a dropped slot's folder, and lists the slot until that change is on disk. */
    @Test
    void aSampleSucceedsWhileTheSlotIsBeingDropped() throws SQLException {
        read();
        database.run("COPY (SELECT WHERE false) TO PROGRAM 'mv pg_replslot/outbox pg_replslot/outbox.tmp'");
        try {
            assertThat(read().slots()).containsKey("outbox");
        } finally {
            database.run("COPY (SELECT WHERE false) TO PROGRAM 'mv pg_replslot/outbox.tmp pg_replslot/outbox'");
        }
    }

    @Test
    void everyWayToBreakThePublicationIsSeen() throws SQLException {
        database.run(
                "CREATE TABLE other (id int PRIMARY KEY)",
                PublicationGuard.anyway("ALTER PUBLICATION outbox SET TABLE other"));
        assertThat(state().cause()).contains("does not contain table public.outbox");

        database.run("ALTER PUBLICATION outbox SET TABLE outbox", "ALTER PUBLICATION outbox SET (publish = 'update')");
        assertThat(state().cause()).contains("does not publish inserts");

        database.run(PublicationGuard.dropAnyway("outbox"));
        assertThat(state().cause()).contains("publication outbox does not exist");

        database.run("CREATE PUBLICATION outbox FOR ALL TABLES WITH (publish = 'insert')");
        assertThat(state().state()).isEqualTo(SlotState.INACTIVE);

        database.run("ALTER TABLE outbox SET UNLOGGED");
        assertThat(state().cause()).contains("UNLOGGED");

        database.run("DROP TABLE outbox");
        assertThat(state().cause()).contains("table public.outbox does not exist");
    }

    @Test
    void thePublicationsContentsAndAgeAreRead() throws SQLException {
        assertThat(publication().tables()).contains(Set.of("outbox"));
        assertThat(publication().youngerThanSlot()).isFalse();

        database.run(
                PublicationGuard.dropAnyway("outbox"),
                "CREATE TABLE beat ()",
                "CREATE PUBLICATION outbox FOR TABLE outbox, beat WITH (publish = 'insert')");
        assertThat(publication().tables()).contains(Set.of("outbox", "beat"));
        assertThat(publication().youngerThanSlot()).isTrue();

        database.run(PublicationGuard.dropAnyway("outbox"), "CREATE PUBLICATION outbox FOR ALL TABLES");
        assertThat(publication().tables()).isEmpty();
    }

    @Test
    void aPublicationCanHaveTablesOfOneNameInTwoSchemas() throws SQLException {
        database.run(
                "CREATE SCHEMA tenant",
                "CREATE TABLE tenant.outbox ()",
                "ALTER PUBLICATION outbox ADD TABLE tenant.outbox");

        assertThat(publication().tables()).contains(Set.of("outbox"));
        database.run("DROP SCHEMA tenant CASCADE");
    }

    private Catalog.Publication publication() {
        return requireNonNull(read().publications().get("outbox"))
                .catalog()
                .publication()
                .orElseThrow();
    }

    @Test
    void aColumnListWithoutThePayloadIsSeen() throws SQLException {
        assumeThat(version.isAtLeast(15)).as("column lists").isTrue();
        database.run("ALTER PUBLICATION outbox SET TABLE outbox (id, aggregate_type, aggregate_id)");

        assertThat(state().cause()).contains("leaves out event_type, payload, headers");
    }

    @Test
    void aRowFilterIsSeenUnlessAnotherPublicationHasTheRest() throws SQLException {
        assumeThat(version.isAtLeast(15)).as("row filters").isTrue();
        database.run("ALTER PUBLICATION outbox SET TABLE outbox WHERE (aggregate_type = 'order')");
        assertThat(state().state()).isEqualTo(SlotState.PUBLICATION_BROKEN);
        assertThat(state().cause())
                .contains("publishes only some rows of public.outbox: WHERE (aggregate_type = 'order'::text)");

        database.run("CREATE PUBLICATION rest FOR TABLE outbox WHERE (aggregate_type <> 'order')");
        assertThat(state().state()).isEqualTo(SlotState.INACTIVE);

        database.run(PublicationGuard.dropAnyway("rest"), "ALTER PUBLICATION outbox ADD TABLES IN SCHEMA public");
        assertThat(state().state()).isEqualTo(SlotState.INACTIVE);
    }

    /** An ALTER TABLE must not block the reading of the slot. */
    @Test
    void theRowFilterOfALockedTableIsDetectedWithoutItsCondition() throws SQLException {
        assumeThat(version.isAtLeast(15)).as("row filters").isTrue();
        database.run("ALTER PUBLICATION outbox SET TABLE outbox WHERE (aggregate_type = 'order')");
        try (Connection other = database.connect();
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute("LOCK TABLE outbox");

            assertThat(state().cause())
                    .contains("publishes only some rows of public.outbox", "while the table is locked");
        }
    }

    @Test
    void aPartitionedOutboxNeedsThePublicationToGoThroughItsRoot() throws SQLException {
        database.run(
                "ALTER TABLE outbox RENAME TO plain",
                "CREATE TABLE outbox (LIKE plain) PARTITION BY RANGE (created_at)",
                "CREATE TABLE outbox_2026 PARTITION OF outbox FOR VALUES FROM ('2026-01-01') TO ('2027-01-01')",
                "ALTER PUBLICATION outbox SET TABLE outbox");
        assertThat(state().state()).isEqualTo(SlotState.INACTIVE);
        assertThat(requireNonNull(read().outboxes().get("outbox")).partitions())
                .singleElement()
                .satisfies(partition -> assertThat(partition.bounds()).contains("2026-01-01"));

        database.run("ALTER TABLE outbox_2026 SET UNLOGGED");
        assertThat(state().cause()).contains("table public.outbox_2026 is UNLOGGED");
        database.run("ALTER TABLE outbox_2026 SET LOGGED");

        database.run("ALTER PUBLICATION outbox SET (publish_via_partition_root = false)");

        assertThat(state().state()).isEqualTo(SlotState.PUBLICATION_BROKEN);
        assertThat(state().cause()).contains("publish_via_partition_root");
    }

    @Test
    @Tag("smoke")
    void aSlotPastTheServersLimitIsLost() throws SQLException {
        database.run("CREATE TABLE noise (filler text)");
        long safe = requireNonNull(read().slots().get("outbox")).safeWalSize().orElseThrow();

        database.run("INSERT INTO noise SELECT repeat(n::text, 200) FROM generate_series(1, 5000) n");
        assertThat(requireNonNull(read().slots().get("outbox")).safeWalSize().orElseThrow())
                .isLessThan(safe);

        database.loseSlot();
        assertThat(state().state()).isEqualTo(SlotState.LOST);
        assertThat(state().cause()).contains(version.isAtLeast(17) ? "wal_removed" : "max_slot_wal_keep_size");
        SlotFacts lost = read().slots().get("outbox");
        assertThat(lost.retainedBytes(read().head())).isZero();
    }

    /** Nothing is sent of it before it ends, and the reader has nothing to confirm. */
    @Test
    void aLargeTransactionThatTheServerDecodesIsSeen() throws SQLException {
        database.run("CREATE TABLE batch (filler text)");
        try (Connection client = database.replicate("outbox_cdc");
                PGReplicationStream stream = TestDatabase.outboxStream(client).start();
                Connection writer = database.connect();
                Statement statement = writer.createStatement()) {
            assertThat(isBeingDecoded()).isFalse();
            writer.setAutoCommit(false);
            statement.execute("INSERT INTO batch SELECT repeat('x', 100) FROM generate_series(1, 20000)");

            await().atMost(Duration.ofMinutes(3)).until(this::isBeingDecoded);

            assertThat(stream.isClosed()).isFalse();
            writer.rollback();
        }
    }

    private boolean isBeingDecoded() {
        SlotFacts slot = requireNonNull(read().slots().get("outbox"));
        return slot.isBeingDecoded(
                Optional.empty(), slot.decoding().map(Decoding::spillBytes).orElse(0L));
    }

    @Test
    void transactionsThatHoldTheWalAreNamed() throws SQLException {
        try (Connection writer = database.connect();
                Statement statement = writer.createStatement()) {
            writer.setAutoCommit(false);
            statement.execute("SET application_name = 'billing'");
            statement.execute("CREATE TABLE business ()");
            assertThat(read().writers()).singleElement().satisfies(open -> {
                assertThat(open.prepared()).isFalse();
                assertThat(open.owner()).contains("billing");
            });
            statement.execute("PREPARE TRANSACTION 'forgotten'");
        }

        assertThat(read().writers()).singleElement().satisfies(open -> {
            assertThat(open.prepared()).isTrue();
            assertThat(open.id()).isEqualTo("forgotten");
        });
        database.run("ROLLBACK PREPARED 'forgotten'");
    }

    @Test
    void aHeartbeatMovesTheWalAlthoughTheConnectionReadsOnly() throws SQLException {
        String before = database.one("SELECT pg_current_wal_insert_lsn()");

        reader.emitHeartbeat();

        assertThat(database.one("SELECT pg_current_wal_insert_lsn() > '" + before + "'"))
                .isEqualTo("t");
    }

    @Test
    void aBrokenConnectionIsReopened() throws SQLException {
        read();
        database.run("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'outbox_monitor'");

        assertThat(reader.read().reason()).isPresent();
        await().atMost(Duration.ofMinutes(3)).until(() -> reader.read().value().isPresent());
    }

    @Test
    void anOutboxWithoutARelayHasNoRelayBacklog() {
        assertThat(read().relay()).isEmpty();
    }

    @Test
    void theCurrentCauseIsReportedWhenTheLoginFails() {
        try (PostgresReader stranger = reader("nobody_known")) {
            assertThat(stranger.read().reason())
                    .hasValueSatisfying(reason -> assertThat(reason).contains("nobody_known"));
        }
    }

    @Test
    void aRunningRecoveryIsSeenByItsLock() throws Exception {
        try (Connection recovery = database.connect()) {
            AdvisoryLock.slotRecovery("other").acquire(recovery);
            assertThat(read().registered().values()).singleElement().matches(slot -> !slot.recovering());

            AdvisoryLock.slotRecovery("outbox").acquire(recovery);
            assertThat(read().registered().values()).singleElement().matches(SlotRegistration::recovering);
        }
    }

    private ServerFacts read() {
        Reading<ServerFacts> reading = reader.read();
        assertThat(reading.reason()).isEmpty();
        return reading.value().orElseThrow();
    }

    private StateFinding state() {
        ServerFacts facts = read();
        return new StateDecision(Thresholds.USUAL)
                .of(new Observation(
                        Instant.now(),
                        expected(),
                        Reading.known(facts),
                        new ConnectorView.NotWatched(),
                        reader.head(),
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        new TimeLag(0, false),
                        SlotMemory.begin(Instant.now()),
                        Cadence.CONTINUOUS,
                        Optional.empty(),
                        Retention.NONE,
                        0,
                        Optional.empty()));
    }
}
