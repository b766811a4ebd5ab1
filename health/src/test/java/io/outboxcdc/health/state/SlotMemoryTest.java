package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.connect.offset.Gap;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.health.state.SampleBuilder.MB;
import static io.outboxcdc.health.state.SampleBuilder.NOW;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

class SlotMemoryTest {

    private static final Instant LATER = NOW.plusSeconds(60);

    @Test
    void aConfirmationThatMovesIsProgress() {
        SlotMemory first = remember(SlotMemory.begin(NOW), NOW, healthy().unconfirmed(2 * MB), Optional.empty());

        assertThat(remember(first, LATER, healthy().unconfirmed(2 * MB), Optional.empty())
                        .progressed())
                .isEqualTo(NOW);
        assertThat(remember(first, LATER, healthy().unconfirmed(MB), Optional.empty())
                        .progressed())
                .isEqualTo(LATER);
    }

    @Test
    void aStoredOffsetThatMovesIsProgressInTheMiddleOfALargeTransaction() {
        SlotMemory first = remember(SlotMemory.begin(NOW), NOW, healthy().unconfirmed(2 * MB), offset(1));

        assertThat(remember(first, LATER, healthy().unconfirmed(2 * MB), offset(2))
                        .progressed())
                .isEqualTo(LATER);
    }

    @Test
    void aConfirmedPositionThatMovesBackAfterACrashIsNotAStall() {
        SlotMemory first = remember(SlotMemory.begin(NOW), NOW, healthy().unconfirmed(MB), Optional.empty());

        assertThat(remember(first, LATER, healthy().unconfirmed(2 * MB), Optional.empty())
                        .progressed())
                .isEqualTo(LATER);
    }

    /** It would otherwise be reported as stalled, and might be restarted. */
    @Test
    void inactiveTimeDoesNotCountAgainstAReconnectedConnector() {
        Instant back = LATER.plusSeconds(60);
        SlotMemory first = remember(SlotMemory.begin(NOW), NOW, healthy().unconfirmed(MB), Optional.empty());
        SlotMemory away = remember(first, LATER, healthy().inactive().unconfirmed(MB), Optional.empty());

        SlotMemory same = remember(first, back, healthy().unconfirmed(MB), Optional.empty());
        SlotMemory returned = remember(away, back, healthy().unconfirmed(MB), Optional.empty());
        SlotMemory unseen = remember(first, back, healthy().unconfirmed(MB).walsenderPid(101), Optional.empty());

        assertThat(same.stalledSince()).isEqualTo(NOW);
        assertThat(returned.stalledSince()).isEqualTo(back);
        assertThat(unseen.stalledSince()).isEqualTo(back);
        assertThat(returned.progressed()).as("that a restart did not end").isEqualTo(NOW);
    }

    /** A stall would otherwise go unnoticed until the clock had caught up. */
    @Test
    void progressOfAClockThatWasSetBackIsProgressNow() {
        SlotMemory first = remember(SlotMemory.begin(LATER), LATER, healthy().unconfirmed(MB), Optional.empty());

        assertThat(remember(first, NOW, healthy().unconfirmed(MB), Optional.empty())
                        .progressed())
                .isEqualTo(NOW);
    }

    @Test
    void theWalPositionAtADisconnectIsRememberedUntilTheNextConnection() {
        SlotMemory read = remember(SlotMemory.begin(NOW), NOW, healthy(), Optional.empty());
        SlotMemory left = remember(read, LATER, healthy().inactive(), Optional.empty());
        SlotMemory later =
                remember(left, LATER, healthy().wroteMore(MB).unconfirmed(MB).inactive(), Optional.empty());

        assertThat(read.written()).isEmpty();
        assertThat(left.written()).contains(healthy().server().flushed());
        assertThat(later.written()).isEqualTo(left.written());
        assertThat(remember(later, LATER, healthy(), Optional.empty()).written())
                .isEmpty();
    }

    @Test
    void aSampleDuringTheCreationOfASlotDoesNotHideTheGapBeforeIt() {
        SlotMemory before =
                remember(SlotMemory.begin(NOW), NOW, healthy().inactive().unconfirmed(MB), Optional.empty());
        SlotMemory during = remember(before, LATER, healthy().beingCreated(), Optional.empty());

        SlotMemory after = remember(during, LATER, healthy().inactive(), Optional.empty());

        assertThat(after.mismatch().flatMap(Mismatch::gap).map(Gap::bytes)).contains(MB);
    }

    /** While Connect is unavailable, advice to start the connector would make the loss permanent. */
    @Test
    void aSlotThatMovesWithoutAConnectorIsBeyondItsConnectorsOffset() {
        SlotMemory idle =
                remember(SlotMemory.begin(NOW), NOW, healthy().inactive().unconfirmed(5 * MB), Optional.empty());

        SlotMemory moved = remember(idle, LATER, healthy().inactive().unconfirmed(2 * MB), Optional.empty());
        SlotMemory again = remember(moved, LATER, healthy().inactive().unconfirmed(MB), Optional.empty());

        assertThat(idle.mismatch()).isEmpty();
        assertThat(moved.mismatch().flatMap(Mismatch::gap).map(Gap::bytes)).contains(3 * MB);
        assertThat(again.mismatch().flatMap(Mismatch::gap).map(Gap::bytes)).contains(4 * MB);
        assertThat(remember(idle, LATER, healthy().unconfirmed(MB), Optional.empty())
                        .mismatch())
                .as("by its reader")
                .isEmpty();
        assertThat(remember(idle, LATER, healthy().inactive().unconfirmed(2 * MB), offset(998 * MB))
                        .mismatch())
                .as("up to what is in Kafka")
                .isEmpty();
    }

    @Test
    void aSlotThatVanishesStaysKnown() {
        SlotMemory seen = remember(SlotMemory.begin(NOW), NOW, healthy(), Optional.empty());

        SlotMemory gone = seen.after(LATER, healthy().server(), Optional.empty(), Optional.empty(), Optional.empty());

        assertThat(gone.seen()).isTrue();
        assertThat(gone.lastActive()).contains(NOW);
    }

    /** A connector without an offset creates the missing slot itself, which must not resolve the alert. */
    @Test
    void aSlotThatIsCreatedInPlaceOfAMissingOneLeavesAGapUntilItIsRegistered() {
        SlotMemory seen = remember(SlotMemory.begin(NOW), NOW, healthy().registered(9 * MB), Optional.empty());
        SlotMemory gone = seen.after(LATER, healthy().server(), Optional.empty(), Optional.empty(), Optional.empty());

        SlotMemory silent = remember(gone, LATER, healthy().wroteMore(5 * MB).registered(14 * MB), Optional.empty());
        SlotMemory registered =
                remember(gone, LATER, healthy().wroteMore(5 * MB).registered(MB), Optional.empty());

        assertThat(silent.mismatch().flatMap(Mismatch::gap)).hasValueSatisfying(gap -> {
            assertThat(gap.madeAnew()).isTrue();
            assertThat(gap.bytes()).isEqualTo(5 * MB);
        });
        assertThat(registered.mismatch()).isEmpty();
        SampleBuilder byHand = healthy().inactive().wroteMore(5 * MB).registered(14 * MB);
        assertThat(remember(gone, LATER, byHand, Optional.empty()).mismatch().flatMap(Mismatch::gap))
                .as("by hand, before a connector reads it")
                .hasValueSatisfying(gap -> assertThat(gap.madeAnew()).isTrue());
        SampleBuilder later = healthy().wroteMore(6 * MB).after(silent.mismatch());
        assertThat(later.registered(15 * MB).build().mismatch().gap()).isPresent();
        assertThat(later.registered(MB).build().mismatch().gap()).isEmpty();
    }

    @Test
    void aRecoveredSlotHasNoGapEvenBeforeTheConnectorStoresAnOffset() {
        SlotMemory stopped =
                remember(SlotMemory.begin(NOW), NOW, healthy().inactive().registered(9 * MB), Optional.empty());
        SampleBuilder moved = healthy().inactive().noOffset().wroteMore(5 * MB).registered(0);
        moved.after(remember(stopped, LATER, moved, Optional.empty()).mismatch());

        assertThat(moved.build().mismatch().gap()).isEmpty();
        assertThat(moved.replayPending().build().mismatch().gap()).isPresent();
        assertThat(moved.registered(14 * MB).build().mismatch().gap()).isPresent();
    }

    /** A script can reset a connector in two seconds, and lose events. */
    @Test
    void aSlotThatWasReplacedBetweenTwoSamplesLeavesAGapToo() {
        SlotMemory seen = remember(
                SlotMemory.begin(NOW), NOW, healthy().registered(9 * MB).decoded("monday", 40), Optional.empty());
        SampleBuilder later = healthy().wroteMore(5 * MB).registered(14 * MB);

        assertThat(remember(seen, LATER, later.decoded("monday", 2), Optional.empty())
                        .mismatch()
                        .flatMap(Mismatch::gap))
                .hasValueSatisfying(gap -> assertThat(gap.madeAnew()).isTrue());
        assertThat(remember(seen, LATER, later.decoded("monday", 41), Optional.empty())
                        .mismatch())
                .as("the same slot")
                .isEmpty();
        assertThat(remember(seen, LATER, later.decoded("tuesday", 2), Optional.empty())
                        .mismatch())
                .as("counts begin anew after a crash")
                .isEmpty();
    }

    private static SlotMemory remember(
            SlotMemory before, Instant now, SampleBuilder sample, Optional<ConnectorOffset> offset) {
        ServerFacts server = sample.server();
        return before.after(
                now,
                server,
                Optional.of(sample.slot()),
                offset,
                Optional.ofNullable(server.publications().get("outbox")));
    }

    private static Optional<ConnectorOffset> offset(long position) {
        return Optional.of(new ConnectorOffset(Map.of("lsn", position)));
    }
}
