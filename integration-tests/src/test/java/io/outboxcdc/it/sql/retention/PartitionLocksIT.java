package io.outboxcdc.it.sql.retention;

import io.outboxcdc.client.upkeep.OutboxUpkeep;
import io.outboxcdc.client.upkeep.UpkeepStep;
import io.outboxcdc.client.upkeep.UpkeepStep.Kind;
import io.outboxcdc.it.sql.fixture.ConstantWriters;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.it.sql.fixture.Events;
import io.outboxcdc.it.sql.fixture.Upkeep;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.sql.fixture.Upkeep.objects;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Upkeep beside writers. They are given a {@code lock_timeout} of their own, so that it is the server that says when one has
 * waited too long: nothing is timed here.
 */
@Tag("full")
class PartitionLocksIT extends EachPostgresVersion {

    private static final String PENDING =
            "SELECT 1 FROM pg_inherits WHERE inhparent = 'outbox'::regclass AND inhdetachpending";

    @SuppressWarnings("NullAway.Init") // before each test
    private Upkeep upkeep;

    @BeforeEach
    void createOutbox() throws SQLException {
        upkeep = Upkeep.of(database, "day");
    }

    /** The whole life at once, with writers that give up when they have to wait for anybody's transaction. */
    @Test
    void noWriterWaitsForALockWhilePartitionsComeAndGo() throws Exception {
        letPartitionsComeAndGo("2s");
    }

    /** What is promised. It takes a machine that is not busy with other work, or a writer waits for the processor. */
    @Test
    @Tag("benchmark")
    void noWriterWaitsForLongerThanAHundredMilliseconds() throws Exception {
        letPartitionsComeAndGo("100ms");
    }

    private void letPartitionsComeAndGo(String lockTimeout) throws Exception {
        List<String> partitions = List.of(upkeep.pastPartition(30), upkeep.pastPartition(29), upkeep.pastPartition(28));
        for (int day = 28; day <= 30; day++) {
            database.run(Upkeep.insertFrom(day));
        }
        database.run("UPDATE outbox_upkeep SET make_ahead = '30 days'");
        try (ConstantWriters writers = ConstantWriters.start(database, 4, lockTimeout)) {
            writers.awaitProgress();
            List<UpkeepStep> first = upkeep.round();
            writers.awaitProgress();
            upkeep.confirmAll();
            List<UpkeepStep> second = upkeep.round();
            writers.awaitProgress();

            assertThat(objects(first, Kind.MADE)).hasSize(23);
            assertThat(objects(first, Kind.SEALED)).containsExactlyElementsOf(partitions);
            assertThat(objects(second, Kind.DROPPED)).containsExactlyElementsOf(partitions);
            assertThat(writers.failures()).isEmpty();
        }
    }

    @Test
    void anOpenWriterIsAwaitedWithoutBlockingOthers() throws Exception {
        String partition = upkeep.pastPartition(30);
        database.run(Upkeep.insertFrom(30));
        try (Connection open = database.connect();
                Statement insert = open.createStatement();
                ConstantWriters writers = ConstantWriters.start(database, 2, "2s")) {
            open.setAutoCommit(false);
            insert.execute(Events.INSERT);

            CompletableFuture<List<UpkeepStep>> round = upkeep.roundInBackground();
            Awaitility.await().atMost(SOON).until(() -> !database.query(PENDING).isEmpty());
            writers.awaitProgress();
            assertThat(round).isNotDone();
            open.commit();

            assertThat(objects(round.get(3, TimeUnit.MINUTES), Kind.SEALED)).containsExactly(partition);
            assertThat(writers.failures()).isEmpty();
        }
    }

    /**
     * While a partition is being detached, a transaction of this kind may still write into it, and such a row is not decoded:
     * it would be lost without a word. So the partition is closed before.
     */
    @Test
    void aRepeatableReadWriterCannotPutAnEventWhereItWouldNotBeDecoded() throws Exception {
        String partition = upkeep.pastPartition(30);
        database.run(Upkeep.insertFrom(30));
        try (Connection writer = database.connect();
                Statement statement = writer.createStatement()) {
            writer.setAutoCommit(false);
            writer.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            statement.execute(Events.INSERT);
            CompletableFuture<List<UpkeepStep>> round = upkeep.roundInBackground();
            Awaitility.await().atMost(SOON).until(() -> !database.query(PENDING).isEmpty());

            statement.execute("SAVEPOINT before");
            assertThatThrownBy(() -> statement.execute(Upkeep.insertFrom(30)))
                    .hasMessageContaining("event refused by \"outbox_sealed\": created_at is outside");
            statement.execute("ROLLBACK TO before");
            writer.commit();

            assertThat(objects(round.get(3, TimeUnit.MINUTES), Kind.SEALED)).containsExactly(partition);
        }
        assertThat(upkeep.confirmAll()).isEqualTo(2);
    }

    @Test
    void aDetachThatWasInterruptedIsFinishedByTheNextRoundOfEitherKind() throws Exception {
        for (boolean byProcedure : List.of(false, true)) {
            int day = byProcedure ? 31 : 30;
            String partition = upkeep.pastPartition(day);
            upkeep.interruptDetach(partition);

            if (byProcedure) {
                upkeep.call();
            } else {
                upkeep.round();
            }

            assertThat(upkeep.isAttached(partition)).isFalse();
            assertThat(upkeep.audit(partition)).startsWith("sealed|");
        }
    }

    /** It waits for every query that began before, whatever it reads. A few seconds must not be the end of it. */
    @Test
    void aDetachIsFinishedBesideLongQueriesAndNoWriterWaits() throws Exception {
        for (boolean byProcedure : List.of(false, true)) {
            String partition = upkeep.pastPartition(byProcedure ? 31 : 30);
            upkeep.interruptDetach(partition);
            try (Connection open = database.connect();
                    Statement report = open.createStatement();
                    ConstantWriters writers = ConstantWriters.start(database, 2, "2s")) {
                open.setAutoCommit(false);
                open.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
                report.execute("SELECT count(*) FROM pg_class");

                CompletableFuture<?> round = byProcedure
                        ? CompletableFuture.runAsync(this::call, Thread.ofPlatform()::start)
                        : upkeep.roundInBackground();
                String limit = byProcedure ? "7 s" : "11 s";
                Awaitility.await()
                        .atMost(SOON)
                        .until(() -> !database.query("SELECT 1 FROM pg_stat_activity WHERE datname = current_database()"
                                        + " AND wait_event = 'virtualxid'"
                                        + " AND clock_timestamp() - query_start > interval '" + limit + "'")
                                .isEmpty());
                writers.awaitProgress();
                open.commit();

                round.get(3, TimeUnit.MINUTES);
                assertThat(upkeep.audit(partition)).startsWith("sealed|");
                assertThat(writers.failures()).isEmpty();
            }
        }
    }

    private void call() {
        try {
            upkeep.call();
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    /** As when the process that ran the round was killed at the worst moment. */
    @Test
    void anUnrecordedDetachIsSealedByTheNextRound() throws Exception {
        String partition = upkeep.pastPartition(30);
        database.run(
                Upkeep.insertFrom(30),
                "SELECT FROM outbox_cdc.outbox_close_partition()",
                "ALTER TABLE outbox DETACH PARTITION " + partition + " CONCURRENTLY");
        assertThat(upkeep.audit(partition)).startsWith("attached|");

        List<UpkeepStep> steps = upkeep.round();

        assertThat(objects(steps, Kind.SEALED)).containsExactly(partition);
        assertThat(upkeep.audit(partition)).startsWith("sealed|there|");
    }

    @Test
    void theProcedureLetsWritersThroughBetweenItsAttemptsAndSaysThatItGaveUp() throws Exception {
        String partition = upkeep.pastPartition(30);
        assertThat(database.one("SELECT lock_timeout_ms <= 100 FROM outbox_upkeep"))
                .isEqualTo("t");
        assertThatThrownBy(() -> database.run("UPDATE outbox_upkeep SET lock_timeout_ms = 101"))
                .hasMessageContaining("lock_timeout_ms");
        try (Connection open = database.connect();
                Statement insert = open.createStatement();
                ConstantWriters writers = ConstantWriters.start(database, 2, "2s")) {
            open.setAutoCommit(false);
            insert.execute(Events.INSERT);

            upkeep.call();
            writers.awaitProgress();

            assertThat(upkeep.isAttached(partition)).isTrue();
            assertThat(upkeep.audit(partition)).contains("not sealed: canceling statement due to lock timeout");
            open.commit();
            Awaitility.await().atMost(SOON).until(() -> {
                upkeep.call();
                return !upkeep.isAttached(partition);
            });
            assertThat(writers.failures()).isEmpty();
        }
        assertThat(upkeep.audit(partition)).startsWith("sealed|");
    }

    @Test
    void anOutboxWithADefaultPartitionIsDetachedFromUnderAShortLock() throws Exception {
        String partition = upkeep.pastPartition(30);
        database.run("CREATE TABLE outbox_rest PARTITION OF outbox DEFAULT");

        assertThat(objects(upkeep.round(), Kind.SEALED)).containsExactly(partition);
        assertThat(upkeep.isAttached(partition)).isFalse();
    }

    @Test
    void aPartitionThatIsReadIsLeftForTheNextRound() throws Exception {
        String partition = upkeep.pastPartition(30);
        try (Connection open = database.connect();
                Statement report = open.createStatement()) {
            open.setAutoCommit(false);
            report.execute("SELECT count(*) FROM " + partition);

            List<UpkeepStep> steps = upkeep.round();

            assertThat(steps)
                    .singleElement()
                    .asString()
                    .startsWith("kept " + partition + ": not closed, it is in use: ");
            open.rollback();
        }
        assertThat(objects(upkeep.round(), Kind.SEALED)).containsExactly(partition);
    }

    @Test
    void twoRoundsAtOnceAreOne() throws Exception {
        upkeep.pastPartition(30);
        try (Connection other = database.connect();
                Statement lock = other.createStatement()) {
            lock.execute("SELECT pg_advisory_lock(hashtextextended('outbox upkeep', 0))");

            assertThat(upkeep.round()).singleElement().hasToString("kept outbox: maintenance is already running");
            upkeep.call();
            // A session that has been closed keeps its locks for a moment longer.
            lock.execute("SELECT pg_advisory_unlock_all()");
        }
        assertThat(upkeep.audit("outbox_past_30")).isEqualTo("attached|there||");
        assertThat(objects(upkeep.round(), Kind.SEALED)).hasSize(1);
    }

    @Test
    void aConnectionWithATransactionOfItsOwnIsRefused() throws SQLException {
        try (Connection connection = database.connect()) {
            connection.setAutoCommit(false);

            assertThatThrownBy(() -> OutboxUpkeep.round(connection))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("auto-commit");
        }
    }
}
