package io.outboxcdc.cli.slot;

import io.outboxcdc.operations.recovery.Rehearsal;
import io.outboxcdc.operations.recovery.selection.Selected.Account;
import io.outboxcdc.operations.recovery.selection.Selected.RemovedCounts;
import io.outboxcdc.operations.replay.InsertOrder;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.SideEffects;
import io.outboxcdc.operations.replay.Skipped;
import io.outboxcdc.operations.replay.WalEstimate;
import io.outboxcdc.operations.slot.Loss;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.operations.slot.SlotOperation;
import io.outboxcdc.sql.internal.task.Lsn;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

/** The report of a slot command says which events are lost, and which are replayed. */
class SlotReportTest {

    private static final Instant SINCE = Instant.parse("2026-01-31T12:00:00Z");
    private static final Loss TWO = new Loss(2048, Optional.of(new Loss.Count(2, false)), "");
    private static final SlotContext SITUATION = new SlotContext(
            new SlotContext.Server("7000", "shop", false, new Lsn(1), 1, true, List.of(), Optional.empty()),
            Optional.empty(),
            Optional.empty());

    @Test
    void aSlotThatIsRecreatedLosesWhatItHasNotDelivered() {
        assertThat(cost(Optional.empty(), TWO))
                .contains("recreate  loses up to 2 events in 2.0 kB of WAL")
                .contains("outboxctl slot recover");
    }

    @Test
    void replayedEventsAreNotReportedAsLost() {
        assertThat(cost(Optional.of(SINCE), TWO.withReplaySince(SINCE)))
                .contains("recreate  replays the events written since " + SINCE
                        + ", and loses only those that were written before " + SINCE
                        + " or are not in the outbox (of up to 2 events in 2.0 kB of WAL)")
                .contains("choose an earlier time")
                .doesNotContain("outboxctl slot recover");
        assertThat(cost(Optional.of(SINCE), Loss.NONE.withReplaySince(SINCE)))
                .contains("and loses no event")
                .doesNotContain("earlier time");
        Loss uncounted = new Loss(2048, Optional.empty(), "there is no slot");
        assertThat(cost(Optional.of(SINCE), uncounted.withReplaySince(SINCE)))
                .contains("and loses only those that were written before " + SINCE
                        + " or are not in the outbox (count unknown: there is no slot)");
    }

    @Test
    void oneEventIsCountedInTheSingular() {
        StringWriter text = new StringWriter();
        Rehearsal one = new Rehearsal(
                1,
                0,
                List.of(),
                new RemovedCounts(1, 1),
                List.of(new Skipped(Skipped.Reason.HELD, 1, List.of("8"))),
                Optional.empty(),
                Optional.of(new Rehearsal.Reinsertion(
                        List.of(new ReplayQueue.Refusal("7", "a check")),
                        new SideEffects(List.of(), List.of()),
                        List.of(),
                        new WalEstimate(9000, -1, 0))),
                Account.empty());

        new SlotReport(new PrintWriter(text), "outbox")
                .replay(one, Optional.of(List.of("orders")), Duration.ofSeconds(10));

        assertThat(text.toString())
                .contains("1 event", "orders")
                .doesNotContainPattern("\\b1 (\\w+ )?(events|rows)|not in orders");
    }

    @ParameterizedTest
    @CsvSource({
        "SEQUENCE, true, false",
        "CLOCK, true, false",
        "CLOCK, false, true",
        "OTHER_TIME, true, true",
        "TRANSACTION, true, true"
    })
    void anUnprovenOrderIsAWarning(InsertOrder.Basis basis, boolean writersLock, boolean warns) {
        StringWriter text = new StringWriter();
        Rehearsal plan = new Rehearsal(
                2,
                0,
                List.of(new InsertOrder("shop_events", basis, "at", writersLock)),
                RemovedCounts.NONE,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Account.empty());

        new SlotReport(new PrintWriter(text), "outbox").replay(plan, Optional.empty(), Duration.ZERO);

        assertThat(text.toString()).contains("shop_events");
        assertThat(text.toString().contains("[RECOVERY_ORDER]")).isEqualTo(warns);
    }

    private static String cost(Optional<Instant> replaySince, Loss loss) {
        StringWriter text = new StringWriter();
        new SlotReport(new PrintWriter(text), "outbox").cost(new SlotOperation.Recreate(replaySince), SITUATION, loss);
        return text.toString();
    }
}
