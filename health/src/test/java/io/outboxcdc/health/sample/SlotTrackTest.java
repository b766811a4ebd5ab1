package io.outboxcdc.health.sample;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.state.Mismatch;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.Promotion;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.health.state.SlotMemory;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.StateDecision;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.pipeline.connect.offset.Gap;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

import static io.outboxcdc.health.state.SampleBuilder.NOW;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** Detects gaps between a slot and its connector's offset, and keeps them open until there is evidence of a repair. */
class SlotTrackTest {

    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final long MB = 1024 * 1024;

    private final ServerTrack server = new ServerTrack(
            new DatabaseTarget(
                    "shop", "", "", "", List.of(), Optional.empty(), OptionalLong.empty(), Optional.empty(), List.of()),
            INTERVAL);
    private SlotTrack slot = track();

    private static SlotTrack track() {
        return new SlotTrack(healthy().build().expected(), new StateDecision(Thresholds.USUAL), INTERVAL);
    }

    @Test
    void aGapIsThereUntilConnectReportsThatItIsClosed() {
        assertThat(gap(healthy().offsetAgainstHead(-7))).isEqualTo(7);
        assertThat(gap(healthy().connectDown("refused"))).isEqualTo(7);
        assertThat(gap(healthy().noConnector()))
                .as("its offset is still there for the next one of its name")
                .isEqualTo(7);
        assertThat(gap(healthy())).isZero();
    }

    /** Advice to start the connector in the middle of a repair would make the loss permanent. */
    @Test
    void aGapIsNotClosedByDeletingTheOffsetThatShowsIt() {
        assertThat(gap(healthy().offsetAgainstHead(-7))).isEqualTo(7);
        assertThat(gap(healthy().noOffset())).isEqualTo(7);
        assertThat(take(healthy().noOffset().inactive()).finding().next())
                .startsWith("If the events were replayed, start the connector. Otherwise replay them first");
        assertThat(gap(healthy())).as("a reader has gone on from there").isZero();
    }

    @Test
    void anOffsetIsAheadUntilConnectAndTheServerReportThatItIsNot() {
        assertThat(ahead(healthy().offsetAgainstHead(7))).isEqualTo(7);
        assertThat(ahead(healthy().connectDown("refused"))).isEqualTo(7);
        assertThat(ahead(healthy().headUnreadable())).isEqualTo(7);
        assertThat(ahead(healthy())).isZero();
    }

    @Test
    void theKnownStateSurvivesARestartWhileConnectIsUnavailable() {
        take(healthy().inactive().offsetAgainstHead(-7));
        startAnew();
        SlotStatus gap = take(healthy().inactive().connectDown("refused"));
        take(healthy().offsetAgainstHead(7));
        startAnew();
        SlotStatus ahead = take(healthy().inactive().offsetUnreadable());

        assertThat(gap.finding().state()).isEqualTo(SlotState.OFFSET_GAP);
        assertThat(gap.measures().offsetGapBytes()).isEqualTo(7);
        assertThat(ahead.finding().state()).isEqualTo(SlotState.OFFSET_AHEAD);
        assertThat(ahead.measures().offsetAheadBytes()).isEqualTo(7);
    }

    /** A crash of the whole machine must not raise an alert for delivered events. */
    @Test
    void aSlotThatMovedWhileNoMonitorLookedCanHaveBeenMovedByItsConnector() {
        assertThat(gapAfterARestart(Duration.ofMinutes(10))).isEmpty();
        assertThat(gapAfterARestart(Duration.ofSeconds(5)))
                .as("moved by a person")
                .isPresent();
    }

    /** Of a slot that had no reader before, has moved, and of whose connector nothing is known. */
    private Optional<Gap> gapAfterARestart(Duration away) {
        SampleBuilder idle = healthy().inactive().unconfirmed(5000);
        slot = track();
        take(idle);
        remember(NOW, idle);
        startAnew();
        return remember(NOW.plus(away), healthy().inactive()).mismatch().flatMap(Mismatch::gap);
    }

    private SlotMemory remember(Instant now, SampleBuilder sample) {
        Observation found = sample.build();
        return slot.remember(now, found.server().value(), found.slot(), Optional.empty());
    }

    /** Following that advice would make the loss permanent. */
    @Test
    void startingAConnectorWithAGapIsNotAdvisedWhileConnectIsUnavailable() {
        take(healthy().inactive().offsetAgainstHead(-7));

        assertThat(take(healthy().inactive().connectDown("refused")).finding().next())
                .startsWith("Do not restart the connector");
        assertThat(take(healthy().inactive().offsetUnreadable()).finding().next())
                .startsWith("Do not restart the connector");
    }

    @Test
    void aConnectorIsMissingUntilTheSlotHasOneOrConnectSaysThatNoneShouldRun() {
        assertThat(readerMissing(healthy().connectDown("refused").inactive())).isFalse();
        assertThat(readerMissing(healthy().inactive())).isTrue();
        assertThat(readerMissing(healthy().inactive().connectDown("refused"))).isTrue();
        startAnew();
        assertThat(readerMissing(healthy().inactive().noConnector())).isTrue();
        assertThat(readerMissing(healthy().connectDown("refused"))).isFalse();
        assertThat(readerMissing(healthy().inactive())).isTrue();
        assertThat(readerMissing(healthy().inactive().connector("STOPPED", "STOPPED")))
                .isFalse();
    }

    @Test
    void anOffsetForAnotherSlotIsIgnored() {
        assertThat(gap(healthy().offsetAgainstHead(-7).config(Map.of("slot.name", "other"))))
                .isZero();
        assertThat(ahead(healthy().offsetAgainstHead(7).config(Map.of("slot.name", "other"))))
                .isZero();
    }

    /** The new primary soon writes past the old position, which hides the skipped events. */
    @Test
    void walThatAPromotedServerWroteBeforeTheConnectorsPositionCountsAsSkipped() {
        storedAt(NOW, 1000);

        slot.promoted(NOW.plusSeconds(20), new Promotion(new Lsn(700), 10));

        assertThat(skipped(healthy())).contains(300L);
        startAnew();
        assertThat(skipped(healthy().connectDown("refused"))).contains(300L);
        assertThat(skipped(healthy().noOffset())).as("it was deleted").isEmpty();
    }

    @Test
    void aPromotionWithoutALossSkipsNothing() {
        storedAt(NOW, 1000);
        storedAt(NOW.plusSeconds(15), 2000);

        slot.promoted(NOW.plusSeconds(20), new Promotion(new Lsn(1000), 10));

        assertThat(skipped(healthy()))
                .as("the connector has found the new primary before the monitor")
                .isEmpty();
    }

    @Test
    void aSlotWithoutAWatchedConnectorIsEvaluatedByItsOwnPosition() {
        take(healthy());
        remember(NOW, healthy());

        slot.promoted(NOW.plusSeconds(20), new Promotion(new Lsn(700), 10));

        assertThat(skipped(healthy().connectDown("refused"))).isPresent();
    }

    @Test
    void anAdvancedOffsetSkipsTheWalWrittenSinceTheConnectorDisconnected() {
        assertThat(skipped(stopped().offsetAgainstHead(-5 * MB)))
                .as("where its task has left it")
                .isEmpty();
        assertThat(skipped(stopped().offsetAgainstHead(0))).contains(5 * MB);
        assertThat(skipped(healthy()))
                .as("it was started and has passed them over")
                .contains(5 * MB);
        assertThat(skipped(stopped().noOffset())).as("it was deleted").isEmpty();
    }

    @Test
    void anOffsetFromAnotherSlotSkipsWalOnlyUnderDebeziumsClass() {
        SampleBuilder switchedBack = stopped().offsetAgainstHead(0).offsetOfSlot("copy");

        assertThat(skipped(switchedBack.offsetWithTimeline("OutboxConnector"))).isEmpty();
        assertThat(skipped(switchedBack.offsetWithTimeline("PostgresConnector")))
                .contains(5 * MB);
    }

    @Test
    void walBeforeAnOffsetThatWasAheadStaysSkippedAfterTheServerPassesIt() {
        assertThat(skipped(healthy().offsetAgainstHead(3 * MB))).contains(3 * MB);

        SlotStatus passed = take(stopped().wroteMore(4 * MB).offsetAgainstHead(-MB));

        assertThat(passed.observation().mismatch().ahead()).isEmpty();
        assertThat(passed.finding().state()).isEqualTo(SlotState.OFFSET_AHEAD);
        assertThat(passed.finding().next()).contains("outboxctl stop --connector outbox --delete-offset");
        assertThat(skipped(healthy().wroteMore(4 * MB).registered(2 * MB)))
                .as("the slot was made anew, and the events were sent again")
                .isEmpty();
    }

    @Test
    void anOffsetAheadThatWasDeletedSkipsNothing() {
        assertThat(skipped(healthy().offsetAgainstHead(3 * MB))).isPresent();

        assertThat(take(stopped().noOffset()).finding().state()).isEqualTo(SlotState.INACTIVE);
    }

    @Test
    void aTaskThatChecksContinuitySkipsNothingAfterAPromotion() {
        take(healthy().offsetWithTimeline("OutboxConnector"));
        storedAt(NOW, 1000);
        slot.promoted(NOW.plusSeconds(20), new Promotion(new Lsn(700), 10));
        SampleBuilder promoted = healthy().promoted(2, 0, 1).offsetAgainstHead(MB);

        assertThat(skipped(healthy().connectDown("refused"))).isEmpty();
        assertThat(take(promoted.offsetWithTimeline("OutboxConnector"))
                        .observation()
                        .mismatch())
                .isEqualTo(Mismatch.NONE);
        assertThat(skipped(promoted.offsetWithTimeline("PostgresConnector"))).contains(MB);
    }

    @Test
    void aRestoreIsReportedOnlyUntilATaskThatChecksContinuityHasGoneBack() {
        SampleBuilder restored = healthy().offsetWithTimeline("OutboxConnector");

        assertThat(ahead(restored.offsetAgainstHead(MB))).isEqualTo(MB);
        assertThat(take(restored.offsetAgainstHead(0)).observation().mismatch()).isEqualTo(Mismatch.NONE);
    }

    private static SampleBuilder stopped() {
        return healthy()
                .inactive()
                .unconfirmed(5 * MB)
                .connector("STOPPED", "STOPPED")
                .writtenSinceReaderLeft(5 * MB);
    }

    /** While the database does not answer, as during a failover. */
    private void storedAt(Instant time, long position) {
        Optional<Lsn> stored = Optional.of(new Lsn(position));
        slot.remember(
                time,
                Optional.empty(),
                Optional.empty(),
                Optional.of(new ConnectorOffset(Map.of(
                        "lsn_commit",
                        stored.orElseThrow().position(),
                        "lsn_proc",
                        stored.orElseThrow().position(),
                        "lsn",
                        stored.orElseThrow().position()))));
    }

    private Optional<Long> skipped(SampleBuilder sample) {
        return take(sample).observation().mismatch().skipped().map(Mismatch.Skipped::bytes);
    }

    private void startAnew() {
        SlotTrack.Saved saved = slot.save();
        slot = track();
        slot.restore(saved);
    }

    private long gap(SampleBuilder sample) {
        return take(sample).measures().offsetGapBytes();
    }

    private long ahead(SampleBuilder sample) {
        return take(sample).measures().offsetAheadBytes();
    }

    private boolean readerMissing(SampleBuilder sample) {
        return take(sample).observation().mismatch().readerMissing();
    }

    private SlotStatus take(SampleBuilder sample) {
        Optional<Mismatch> before = slot.save().memory().flatMap(SlotMemory::mismatch);
        return slot.take(sample.after(before).build(), server);
    }
}
