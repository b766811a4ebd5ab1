package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.continuity.Decision.Abandoned;
import io.outboxcdc.router.internal.connector.continuity.Decision.Fail;
import io.outboxcdc.router.internal.connector.continuity.Decision.Resume;
import io.outboxcdc.router.internal.connector.continuity.Decision.StartAt;
import io.outboxcdc.router.internal.connector.continuity.ServerSnapshot.Slot;
import io.outboxcdc.router.internal.connector.continuity.SlotOutline.Begin;
import io.outboxcdc.router.internal.connector.continuity.SlotOutline.End;
import io.outboxcdc.router.internal.connector.continuity.SlotOutline.Mark;
import io.outboxcdc.router.internal.connector.offset.SourceOffset;
import io.outboxcdc.sql.internal.task.GapRule;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.Receipt;
import io.outboxcdc.sql.internal.task.ServerHistory;
import io.outboxcdc.sql.internal.task.SlotRow;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

/** Transaction n ends at LSN 100 n on every history, which is the worst case: only commit times tell the histories apart. */
class ContinuityTest {

    private static final long SECOND = 1_000_000;
    private static final long LATER = 1000 * SECOND;
    private static final int LAST = 8;

    private final DeliveredExtent extent = new DeliveredExtent();
    private int sharedTransactions = LAST;
    private Map<Long, Long> forks = Map.of();
    private Optional<SlotRow> registration = Optional.empty();
    private String system = "1";
    private boolean decoded = true;
    private boolean recordable = true;
    private boolean standby;
    private boolean slotMayLead;

    @ParameterizedTest
    @CsvSource({"COMMIT, true", "COMMIT, false", "INSERT, true", "INSERT, false"})
    void noCombinationOfOffsetSlotAndDivergenceSkipsATransaction(String type, boolean promoted) throws SQLException {
        for (sharedTransactions = 1; sharedTransactions <= LAST; sharedTransactions++) {
            forks = promoted ? Map.of(1L, 100L * sharedTransactions) : Map.of();
            for (int delivered = 1; delivered < LAST; delivered++) {
                for (int slot = 1; slot <= LAST; slot++) {
                    // A new slot at exactly the offset's LSN, on the same timeline, cannot be told from the old one.
                    if (!promoted && slot == delivered && slot > sharedTransactions) {
                        continue;
                    }
                    int safe = Math.min(delivered, sharedTransactions);
                    boolean explained = promoted || delivered <= sharedTransactions;
                    long expected = slot > safe ? 0 : explained ? safe : slot < safe ? slot : 0;

                    assertThat(position(decide(offset(type, delivered), slot)))
                            .as("shared %d, delivered %d, slot %d", sharedTransactions, delivered, slot)
                            .isEqualTo(100 * expected);
                }
            }
        }
    }

    @Test
    void aForkBeforeTheOffsetIsReportedAndACleanSwitchoverIsNot() throws SQLException {
        sharedTransactions = 4;
        forks = Map.of(1L, 400L);

        assertThat(decide(offset("COMMIT", 6), 2))
                .isEqualTo(new StartAt(400, 6 * SECOND, Optional.of(new Abandoned(400, 600))));
        assertThat(decide(offset("INSERT", 4), 2))
                .isEqualTo(new StartAt(400, 5 * SECOND, Optional.of(new Abandoned(400, 450))));
        assertThat(decide(offset("INSERT", 3), 2)).isEqualTo(new Resume(300));
        assertThat(decide(offset("COMMIT", 4), 2)).isEqualTo(new Resume(400));
    }

    @ParameterizedTest
    @CsvSource({
        // transactions in both histories, fork, slot, last message, keepalive, restart_lsn, start
        "8, 0, 4, 400, 480, 350, 480",
        "8, 0, 2, 400, 480, 150, 480",
        // The next commit starts at the keepalive.
        "8, 0, 4, 400, 490, 350, 490",
        // A restored server has a commit across the keepalive, before it, or in place of the last one.
        "4, 0, 3, 400, 495, 250, 300",
        "4, 0, 3, 400, 580, 250, 300",
        "3, 0, 2, 400, 480, 150, 200",
        // A new, empty slot on a restored server has skipped transaction 5.
        "4, 0, 5, 400, 580, 570, 0",
        "4, 0, 5, 400, 580, 350, 0",
        // The slot's copy lags, and the standby may lack the quiet WAL too.
        "4, 485, 4, 400, 480, 470, 480",
        "4, 420, 4, 400, 680, 670, 420",
        // The slot was advanced.
        "8, 0, 5, 400, 480, 350, 0"
    })
    void aKeepaliveCountsOnlyWhereTheSlotIsAsQuietAsItWas(
            int shared, long fork, long slot, long message, long keepalive, long restart, long start)
            throws SQLException {
        sharedTransactions = shared;
        forks = fork == 0 ? Map.of() : Map.of(1L, fork);
        Map<String, Object> offset = new HashMap<>(
                SourceOffset.startingAt(offset("COMMIT", message / 100), keepalive, message / 100 * SECOND));
        offset.putAll(Map.of(
                OffsetKey.QUIET_SINCE.key,
                message,
                OffsetKey.QUIET_AFTER_MESSAGE.key,
                true,
                OffsetKey.SLOT_RESTART.key,
                restart));

        assertThat(position(decide(offset, slot))).isEqualTo(start);
    }

    @ParameterizedTest
    @CsvSource({
        // exactly-once, stored by this task, last message, polled after the offset, reported
        "true, false, 400, , false",
        "false, true, 400, , false",
        "true, false, 500, , true",
        "false, true, 500, , true",
        // With at-least-once, events can have followed the stored offset.
        "false, false, 400, , true",
        "false, true, 400, INSERT, true",
        "false, true, 400, COMMIT, true"
    })
    void aKeepaliveBeyondTheForkIsReportedUnlessNoEventCanBeAbandoned(
            boolean exactlyOnce, boolean own, long message, @Nullable String polled, boolean reported)
            throws SQLException {
        sharedTransactions = 4;
        forks = Map.of(1L, 420L);
        Map<String, Object> offset =
                new HashMap<>(SourceOffset.startingAt(offset("COMMIT", message / 100), 580, message / 100 * SECOND));
        OffsetKey.QUIET_SINCE.put(offset, message);
        OffsetKey.QUIET_AFTER_MESSAGE.put(offset, true);
        OffsetKey.EXACTLY_ONCE.put(offset, exactlyOnce);
        OffsetKey.DELIVERY_GUARD.put(offset, true);
        OffsetKey.STREAM.put(offset, "first");
        if (own) {
            extent.streamStarted("first");
            extent.polled(List.of(
                    new SourceRecord(Map.of(), polled == null ? offset : offset(polled, 6), "topic", null, null)));
        }

        // A stream that fails before it stores an offset must not change the result.
        for (int start = 0; start < 2; start++) {
            assertThat(decide(offset, 3)).isInstanceOfSatisfying(StartAt.class, decision -> {
                assertThat(decision.position()).isEqualTo(420);
                assertThat(decision.abandoned().isPresent()).isEqualTo(reported);
            });
            extent.streamStarted("next");
            extent.polled(List.of(new SourceRecord(Map.of(), Map.of("lsn_commit", 420L), "topic", null, null)));
        }
    }

    @Test
    void aRestoreBeforeTheForkIsNotHiddenByTheTimelineHistory() throws SQLException {
        sharedTransactions = 3;
        forks = Map.of(1L, 500L);

        assertThat(position(decide(offset("COMMIT", 6), 2))).isEqualTo(200);
    }

    @Test
    void anOffsetOfAnotherClusterFails() throws SQLException {
        system = "2";

        assertThat(decide(offset("COMMIT", 4), 4))
                .isInstanceOfSatisfying(
                        Fail.class, fail -> assertThat(fail.code()).isEqualTo(TaskCode.OFFSET_OF_ANOTHER_SERVER));
    }

    @ParameterizedTest
    @CsvSource({
        // listed events, slot, start
        "0, 4, 400",
        // The recovery ran on a copy of this server, so transactions 3 and 4 are in no list.
        "0, 2, 0",
        // A list with events is looked up on this server, whose copy of the slot may lag after a failover.
        "5, 2, 400"
    })
    void theOffsetOfAnEmptyRecoveryListSkipsNothingInAnOlderSlot(long events, long slot, long start)
            throws SQLException {
        Map<String, Object> offset = new HashMap<>(SourceOffset.startingAt(Map.of(), 400, LATER));
        OffsetKey.SYSTEM_ID.put(offset, system);
        new ListPosition("list", 1, 0, events, 0).addTo(offset);

        assertThat(position(decide(offset, slot))).isEqualTo(start);
    }

    @ParameterizedTest
    @CsvSource({
        // the offset's slot, its last message, slot, start
        "outbox, COMMIT, 2, 400",
        "'', COMMIT, 2, 400",
        "other, COMMIT, 2, 200",
        "other, INSERT, 2, 200",
        "other, COMMIT, 4, 400",
        // Neither slot has delivered transactions 5 and 6.
        "other, COMMIT, 6, 0"
    })
    void anOffsetOfAnotherSlotSkipsNothing(String written, String type, long slot, long start) throws SQLException {
        Map<String, Object> offset = new HashMap<>(offset(type, 4));
        OffsetKey.SLOT.putUnlessEmpty(offset, written);

        Decision decision = decide(offset, slot);

        assertThat(position(decision)).isEqualTo(start);
        if (written.equals("other") && start != 0) {
            assertThat(decision).isEqualTo(new StartAt(start, 2 * LATER, Optional.empty()));
        }
    }

    @Test
    void anOffsetOfAnotherSlotStillRevealsAFork() throws SQLException {
        sharedTransactions = 4;
        forks = Map.of(1L, 400L);
        Map<String, Object> offset = new HashMap<>(offset("COMMIT", 6));
        OffsetKey.SLOT.put(offset, "other");

        assertThat(decide(offset, 2)).isEqualTo(new StartAt(200, 2 * LATER, Optional.of(new Abandoned(400, 600))));
    }

    @Test
    void aStandbyIsWaitedFor() throws SQLException {
        standby = true;

        assertThat(decide(offset("COMMIT", LAST + 1), 2)).isInstanceOf(Decision.Wait.class);
        assertThat(decide(offset("COMMIT", 2), 4)).isInstanceOf(Decision.Wait.class);
        assertThat(decide(offset("COMMIT", 4), 2)).isEqualTo(new Resume(400));
    }

    @Test
    void theSlotMayLeadOnlyOnTheSameHistory() throws SQLException {
        slotMayLead = true;
        assertThat(decide(offset("COMMIT", 4), 6)).isEqualTo(new Decision.TrustSlot(600));

        forks = Map.of(1L, 300L);
        assertThat(decide(offset("COMMIT", 4), 6)).isInstanceOf(Fail.class);
    }

    @Test
    void anAtLeastOnceOffsetThatWentBackIsHarmlessUpToTheReceipt() throws SQLException {
        registration = registered(100, 500, false, false);

        assertThat(position(decide(offset("COMMIT", 2), 5))).isEqualTo(500);
        assertThat(decide(offset("COMMIT", 2), 6)).isInstanceOf(Fail.class);
    }

    @ParameterizedTest
    @CsvSource({
        // registered, delivered, recordable, replay pending, moved on purpose, never decoded, start
        "400, 0, true, false, false, true, 400",
        "100, 400, true, false, false, false, 400",
        "100, 300, true, true, true, false, 400",
        "100, 300, true, false, false, false, 0",
        "100, 0, true, false, false, false, 0",
        "100, 0, false, false, false, false, 400",
        "100, 0, false, false, false, true, 0",
        "100, 0, false, true, false, false, 0"
    })
    void beforeAnythingWasReadTheRegistryDecides(
            long at,
            long delivered,
            boolean recordable,
            boolean pending,
            boolean onPurpose,
            boolean neverDecoded,
            long start)
            throws SQLException {
        registration = registered(at, delivered, pending, onPurpose);
        this.recordable = recordable;
        decoded = !neverDecoded;

        assertThat(position(decide(Map.of(), 4))).isEqualTo(start);
        assertThat(position(decide(Map.of("lsn", 800L, "txId", 9L), 4))).isEqualTo(start);
    }

    private static Optional<SlotRow> registered(long at, long delivered, boolean pending, boolean onPurpose) {
        return Optional.of(new SlotRow(
                "outbox",
                at,
                Instant.EPOCH,
                pending,
                delivered,
                onPurpose,
                false,
                Optional.of(new Receipt("outbox", "A", delivered, false, "", "{}"))
                        .filter(receipt -> delivered != 0)));
    }

    /** After that many whole transactions; an INSERT is of the next one. */
    private static Map<String, ?> offset(String type, long delivered) {
        long transaction = type.equals("COMMIT") ? delivered : delivered + 1;
        long lsn = 50 * (delivered + transaction);
        return Map.of(
                "messageType",
                type,
                "lsn",
                lsn,
                "lsn_proc",
                lsn,
                "lsn_commit",
                100 * delivered,
                "txId",
                transaction,
                "ts_usec",
                transaction * SECOND,
                "outbox_system_id",
                "1",
                "outbox_timeline",
                1L);
    }

    private Decision decide(Map<String, ?> offset, long slot) throws SQLException {
        Deque<Mark> marks = new ArrayDeque<>();
        for (long n = slot + 1; n <= LAST; n++) {
            marks.add(new Begin(100 * n - 10, n, n * SECOND + (n > sharedTransactions ? LATER : 0)));
            marks.add(new End(100 * n));
        }
        ServerSnapshot server = new ServerSnapshot(
                new ServerHistory(system, 1L + forks.size(), forks, 100L * LAST),
                standby,
                "",
                2 * LATER,
                Optional.of(new Slot(100 * slot, false, false, 0)),
                registration,
                decoded,
                recordable);
        return new Continuity(
                        "outbox",
                        "outbox",
                        offset,
                        extent.upTo(offset),
                        server,
                        new KafkaEvidence("A", GapRule.Kafka.INTACT, "", true),
                        slotMayLead,
                        Optional.of(upTo -> Optional.ofNullable(marks.poll())))
                .decide();
    }

    /** 0 for a failure. */
    private static long position(Decision decision) {
        if (decision instanceof Fail fail) {
            assertThat(fail.code()).isEqualTo(TaskCode.OFFSET_GAP);
            return 0;
        }
        return decision instanceof Resume resume ? resume.position() : ((StartAt) decision).position();
    }
}
