package io.outboxcdc.monitor.act;

import io.outboxcdc.health.state.Observation;
import org.junit.jupiter.api.Test;

import java.time.Instant;

import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** Retries recording a pending replay, so that a failed write does not lose track of a gap. */
class PendingReplayQueueTest {

    private final Observation gap =
            healthy().registered(6_000_000).offsetAgainstHead(-3_000_000).build();
    private final Observation over = healthy().registered(6_000_000).build();
    private final Instant begin = gap.now();
    private final PendingReplayQueue notes = new PendingReplayQueue();

    @Test
    void aNoteThatFailedIsDueAgainThoughTheGapIsOverAndAtLastAfterPauses() {
        assertThat(notes.due(begin, gap)).isPresent();
        for (int again = 1; again < 10; again++) {
            assertThat(notes.due(begin, over)).isPresent();
        }

        assertThat(notes.due(begin.plusSeconds(5), over)).isEmpty();
        assertThat(notes.due(begin.plusSeconds(30), over)).isPresent();
    }

    @Test
    void aPendingReplayThatWasRecordedAndResolvedElsewhereIsForgotten() {
        notes.due(begin, gap);
        notes.due(begin, healthy().registered(6_000_000).replayPending().build());

        assertThat(notes.due(begin.plusSeconds(30), over)).isEmpty();
    }

    @Test
    void aNoteThatWasWrittenIsForgottenAndHoldsUpNoLaterOne() {
        notes.due(begin, gap);
        notes.written(gap);

        assertThat(notes.due(begin.plusSeconds(5), over)).isEmpty();
        assertThat(notes.due(begin.plusSeconds(10), gap)).isPresent();
    }
}
