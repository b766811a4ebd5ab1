package io.outboxcdc.health.state;

import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.Map;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

/** Decides when the monitor records a pending replay, which suspends retention. */
class PendingReplayTest {

    private static final long GAP = 3_000_000;

    @ParameterizedTest
    @MethodSource
    void aPendingReplayIsReported(SampleBuilder sample) {
        assertThat(PendingReplay.of(sample.build())).isPresent();
    }

    static Stream<Named<SampleBuilder>> aPendingReplayIsReported() {
        return Stream.of(
                named("the slot is beyond the offset", moved()),
                named("the slot is missing", registered().slotMissing()),
                named("the slot is lost", registered().walStatus("lost")),
                named("a changed publication has omitted events", registered().publicationChanged(2)),
                named("a connector runs with an offset ahead", registered().offsetAgainstHead(GAP)));
    }

    @ParameterizedTest
    @MethodSource
    void nothingIsToBeNoted(SampleBuilder sample) {
        assertThat(PendingReplay.of(sample.build())).isEmpty();
    }

    static Stream<Named<SampleBuilder>> nothingIsToBeNoted() {
        return Stream.of(
                named("all is well", registered()),
                named("nobody reads", registered().inactive().connectDown("refused")),
                named(
                        "a changed publication awaits its comparison",
                        registered().publicationChanged(0)),
                named("retention sees the fault itself", registered().publicationWithoutTable()),
                named("it is noted", moved().replayPending()),
                named("the events were sent again", moved().registered(0)),
                named("the server is a standby", moved().inRecovery()),
                named("the connector reads another slot", moved().config(Map.of("slot.name", "another"))),
                named("upkeep does not go by the slot", SampleBuilder.healthy().offsetAgainstHead(-GAP)),
                named(
                        "a stopped connector has an offset ahead",
                        registered().offsetAgainstHead(GAP).connector("STOPPED", "UNASSIGNED")));
    }

    @Test
    void aGapIsHeldBackOnlyWhileARecoveryRunsWithTheConnectorStopped() {
        SampleBuilder stopped = moved().connector("STOPPED", "UNASSIGNED");

        assertThat(Mismatch.unattendedGap(stopped.recovering().build())).isEmpty();
        assertThat(Mismatch.unattendedGap(stopped.replayPending().build())).isPresent();
        assertThat(Mismatch.unattendedGap(moved().recovering().build())).isPresent();
    }

    @Test
    void aRecoveryThatEndsDuringASampleRaisesNoGap() {
        assertThat(Mismatch.unattendedGap(moved().inactive().recovering().build()))
                .isEmpty();
        assertThat(Mismatch.unattendedGap(moved().inactive().replayPending().build()))
                .isPresent();
    }

    private static SampleBuilder moved() {
        return registered().offsetAgainstHead(-GAP);
    }

    private static SampleBuilder registered() {
        return SampleBuilder.healthy().registered(2 * GAP);
    }
}
