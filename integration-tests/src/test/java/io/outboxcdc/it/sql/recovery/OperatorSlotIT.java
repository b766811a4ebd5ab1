package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.operations.slot.Loss;
import io.outboxcdc.operations.slot.LossEstimator;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.operations.slot.SlotOperation;
import io.outboxcdc.operations.slot.SlotPreconditions;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The slot operations on each PostgreSQL version: what they refuse, and how they count lost events. */
@Tag("full")
class OperatorSlotIT extends EachPostgresVersion {

    private static final String OWES = "slot outbox has a replay pending";
    private static final SlotOperation DROP = new SlotOperation.Drop();
    private static final SlotOperation RECREATE = new SlotOperation.Recreate(Optional.empty());

    @BeforeEach
    void createOutbox() throws SQLException {
        database.apply();
    }

    @Test
    @Tag("smoke")
    void lostEventsAreCountedAndTheSlotIsAdvanced() throws SQLException {
        database.run(Events.INSERT, Events.INSERT, "CREATE TABLE noise AS SELECT generate_series(1, 1000)");
        SlotOperation toTheEnd = new SlotOperation.Advance(end());
        database.run(Events.INSERT);

        Loss loss = loss(toTheEnd, Optional.empty());
        assertThat(loss.count()).contains(new Loss.Count(2, false));
        assertThat(loss.bytes()).isPositive();
        assertThat(database.insertsInSlot()).as("counting moves nothing").isEqualTo(3);

        perform("postgres", toTheEnd, loss);

        assertThat(database.insertsInSlot()).isEqualTo(1);
        assertThat(database.one(
                        "SELECT format('%s %s %s %s', action, slot_name, logged_by, lost) FROM outbox_slot_log"))
                .startsWith("advance outbox postgres up to 2 events in ");
    }

    @Test
    void eventsInKafkaDoNotCountAsLost() throws SQLException {
        database.run(Events.INSERT, Events.INSERT);
        Lsn delivered = end();
        database.run(Events.INSERT);

        assertThat(loss(new SlotOperation.Advance(delivered), Optional.of(delivered))
                        .isNone())
                .isTrue();
        assertThat(loss(DROP, Optional.of(delivered)).count()).contains(new Loss.Count(1, false));
        assertThat(problems(new SlotOperation.Advance(delivered), Optional.of(delivered)))
                .isEmpty();
        perform("outbox_cdc", new SlotOperation.Advance(delivered), Loss.NONE);
        assertThat(database.insertsInSlot()).isEqualTo(1);
    }

    @Test
    void messagesThatAreEventsCountAndHeartbeatsDoNot() throws SQLException {
        database.run(
                "SELECT pg_logical_emit_message(true, 'outbox', '{}')",
                "SELECT pg_logical_emit_message(true, 'outbox-operator', '{}')",
                "SELECT pg_logical_emit_message(true, 'heartbeat', '')",
                Events.INSERT);

        assertThat(loss(DROP, Optional.of(new Lsn(0))).count()).contains(new Loss.Count(2, false));
    }

    @Test
    void aPositionBeyondTheOffsetIsRefusedAsLongAsTheOffsetIsStored() throws SQLException {
        Lsn delivered = end();
        database.run(Events.INSERT);

        assertThat(problems(new SlotOperation.Advance(end()), Optional.of(delivered)))
                .contains("stores offset " + delivered)
                .contains("outboxctl stop --connector outbox --delete-offset");
        assertThat(problems(RECREATE, Optional.of(delivered)))
                .contains("outboxctl stop --connector outbox --delete-offset");
        assertThat(problems(DROP, Optional.of(delivered)))
                .as("a start fails loudly then")
                .isEmpty();
    }

    @Test
    void positionsBeforeTheSlotOrBeyondTheWalAreRefused() throws SQLException {
        Lsn old = end();
        database.run(Events.INSERT);
        perform("outbox_cdc", new SlotOperation.Advance(end()), Loss.NONE);
        Lsn present = Lsn.parse(database.one("SELECT confirmed_flush_lsn FROM pg_replication_slots"));

        assertThat(problems(new SlotOperation.Advance(old), Optional.empty())).contains("cannot go back");
        assertThat(problems(new SlotOperation.Advance(present), Optional.empty()))
                .contains("there is nothing to do");
        assertThat(problems(new SlotOperation.Advance(new Lsn(end().position() + 1_000_000)), Optional.empty()))
                .contains("the WAL ends at");
    }

    @Test
    void aSlotInUseIsLeftAloneAndSoAreThoseOfOthers() throws SQLException {
        database.run("SELECT pg_create_physical_replication_slot('standby')");
        TestDatabase other = databases.create(version);
        other.run("SELECT pg_create_logical_replication_slot('elsewhere', 'pgoutput')");

        try (Connection reader = database.replicate("outbox_cdc")) {
            var stream = TestDatabase.outboxStream(reader).start();
            assertThat(problems("outbox", DROP, Optional.empty())).contains("is in use by process");
            stream.close();
        }
        assertThat(problems("standby", DROP, Optional.empty())).contains("is a physical slot");
        assertThat(problems("elsewhere", DROP, Optional.empty())).contains("belongs to database " + other.name());
        assertThat(problems("unknown", DROP, Optional.empty())).contains("there is no slot unknown");
    }

    @Test
    @Tag("smoke")
    void aLostSlotIsRecreatedAndRetentionWaitsUntilItIsRegisteredAgain() throws SQLException {
        database.loseSlot();
        assertThat(problems(new SlotOperation.Advance(end()), Optional.empty()))
                .contains("is lost and cannot be moved");
        assertThat(loss(RECREATE, Optional.empty()).isNone()).isFalse();

        perform("postgres", RECREATE, loss(RECREATE, Optional.empty()));

        database.run(Events.INSERT);
        assertThat(database.insertsInSlot()).isEqualTo(1);
        assertThat(database.one("SELECT outbox_cdc.outbox_slots_behind(NULL)")).isEqualTo(OWES);
        if (version.isAtLeast(17)) {
            assertThat(database.one("SELECT failover FROM pg_replication_slots"))
                    .isEqualTo("t");
        }
        database.apply();
        assertThat(database.one("SELECT outbox_cdc.outbox_slots_behind(NULL)"))
                .as("applied by the way")
                .isEqualTo(OWES);
        database.run("DELETE FROM outbox_slot");
        database.apply();
        assertThat(database.one("SELECT outbox_cdc.outbox_slots_behind(NULL)")).isEqualTo("null");
    }

    /** Skipped events must stay available for a replay. */
    @Test
    void retentionKeepsEventsSkippedByAnAdvanceEvenIfAnotherSlotHasThem() throws SQLException {
        database.run(
                "SELECT pg_create_logical_replication_slot('second', 'pgoutput')",
                "INSERT INTO outbox_slot VALUES ('second', 'outbox', '0/0')",
                Events.INSERT);
        SlotOperation.Advance advance = new SlotOperation.Advance(end());

        perform("postgres", advance, loss(advance, Optional.empty()));

        assertThat(database.insertsInSlot()).isZero();
        assertThat(database.one("SELECT outbox_cdc.outbox_slots_behind(NULL)")).isEqualTo(OWES);
    }

    /** The new slot has never seen the events that the old one left undelivered. */
    @Test
    void maintenanceRemembersASlotThatWasMissing() throws SQLException {
        database.run("SELECT pg_drop_replication_slot('outbox')");
        database.one("SELECT outbox_cdc.outbox_delete_old()");

        database.run("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");

        assertThat(database.one("SELECT outbox_cdc.outbox_slots_behind(NULL)")).isEqualTo(OWES);
    }

    /** An offset that somebody has set forward, or of before a restore: nothing before it has reached Kafka by it. */
    @Test
    void eventsCommittedAfterTheOffsetWasStoredCountAsLostEvenAtEarlierPositions() throws SQLException {
        database.run(Events.INSERT);
        Lsn end = end();
        Instant now = Instant.now();

        for (SlotOperation deed : List.of(DROP, new SlotOperation.Advance(end))) {
            assertThat(lossOfStored(deed, end, now.minusSeconds(60)).count()).contains(new Loss.Count(1, false));
            assertThat(lossOfStored(deed, end, now).isNone()).isTrue();
        }
    }

    @Test
    void recreatingASlotRequiresThePrivilegeToRegisterIt() throws SQLException {
        try (Connection connection = database.connect("outbox_cdc")) {
            SlotContext found = new SlotDatabase(connection, "outbox").read(Optional.empty());
            assertThat(String.join(" ", SlotPreconditions.problems("outbox", found, RECREATE, Loss.NONE)))
                    .contains("cannot update the slot registry");
        }
        assertThat(problems(RECREATE, Optional.empty())).isEmpty();
    }

    @Test
    void theServerRefusesARoleWithoutReplication() throws SQLException {
        database.run(Events.INSERT);

        assertThatThrownBy(() -> perform("outbox_monitor", DROP, Loss.NONE)).isInstanceOf(SQLException.class);
        assertThat(database.insertsInSlot()).isEqualTo(1);
    }

    private Lsn end() throws SQLException {
        return Lsn.parse(database.one("SELECT pg_current_wal_flush_lsn()"));
    }

    @Test
    void aGapCountsAsPassedFromTheNextDeliveryUntilTheSlotIsRegistered() throws SQLException {
        try (Connection connection = database.connect()) {
            SlotDatabase slot = new SlotDatabase(connection, "outbox");
            Sql.execute(connection, "UPDATE outbox_slot SET delivered_at = now()");
            slot.log(new SlotOperation.Recreate(Optional.empty()), slot.read(Optional.empty()), Loss.NONE);
            assertThat(slot.mayHavePassedGap()).isFalse();

            Sql.execute(connection, "UPDATE outbox_slot SET delivered_at = now()");
            assertThat(slot.mayHavePassedGap()).isTrue();

            slot.register("outbox");
            assertThat(slot.mayHavePassedGap()).isFalse();
            assertThat(new SlotDatabase(connection, "unregistered").mayHavePassedGap())
                    .isTrue();
        }
    }

    private static Optional<ConnectorFacts> stopped(Optional<Lsn> delivered) {
        return delivered.map(offset -> stoppedAt(Optional.of(new ConnectorOffset(Map.of(
                        "lsn_commit",
                        delivered.orElseThrow().position(),
                        "lsn_proc",
                        delivered.orElseThrow().position(),
                        "lsn",
                        delivered.orElseThrow().position())))
                .filter(stored -> offset.position() > 0)));
    }

    private static ConnectorFacts stoppedAt(Optional<ConnectorOffset> stored) {
        return new ConnectorFacts(
                "outbox",
                "",
                new ReportedState("outbox", RunState.STOPPED, "", List.of()),
                Map.of(
                        "slot.name",
                        "outbox",
                        "publication.name",
                        "outbox",
                        "transforms",
                        "outbox",
                        "transforms.outbox.type",
                        "io.outboxcdc.router.OutboxRouter",
                        "transforms.outbox.message.prefix",
                        "outbox"),
                Reading.known(stored));
    }

    private Loss loss(SlotOperation deed, Optional<Lsn> delivered) throws SQLException {
        return lossBy(stopped(delivered), deed);
    }

    private Loss lossOfStored(SlotOperation deed, Lsn offset, Instant time) throws SQLException {
        Optional<Lsn> position = Optional.of(offset);
        return lossBy(
                Optional.of(stoppedAt(Optional.of(new ConnectorOffset(Map.of(
                        "lsn_commit",
                        position.orElseThrow().position(),
                        "lsn_proc",
                        position.orElseThrow().position(),
                        "lsn",
                        position.orElseThrow().position(),
                        "ts_usec",
                        ChronoUnit.MICROS.between(Instant.EPOCH, time)))))),
                deed);
    }

    private Loss lossBy(Optional<ConnectorFacts> reader, SlotOperation deed) throws SQLException {
        try (Connection connection = database.connect("outbox_cdc")) {
            SlotContext found = new SlotDatabase(connection, "outbox").read(reader);
            return new LossEstimator(connection, database.address("outbox_cdc"), "outbox").of(found, deed);
        }
    }

    private String problems(SlotOperation deed, Optional<Lsn> delivered) throws SQLException {
        return problems("outbox", deed, delivered);
    }

    private String problems(String slot, SlotOperation deed, Optional<Lsn> delivered) throws SQLException {
        try (Connection connection = database.connect()) {
            SlotContext found = new SlotDatabase(connection, slot).read(stopped(delivered));
            return String.join(" ", SlotPreconditions.problems(slot, found, deed, Loss.NONE));
        }
    }

    private void perform(String user, SlotOperation deed, Loss loss) throws SQLException {
        try (Connection connection = database.connect(user)) {
            SlotDatabase slot = new SlotDatabase(connection, "outbox");
            SlotContext found = slot.read(Optional.empty());
            slot.log(deed, found, loss);
            slot.perform(deed, found, loss);
        }
    }
}
