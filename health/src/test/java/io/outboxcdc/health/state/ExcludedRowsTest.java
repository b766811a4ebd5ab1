package io.outboxcdc.health.state;

import io.outboxcdc.health.state.ExcludedRows.ComparedRows;
import io.outboxcdc.pipeline.postgres.slot.ComparisonMark.Marks;
import io.outboxcdc.pipeline.postgres.slot.ComparisonResult;
import io.outboxcdc.pipeline.postgres.slot.PublicationChange;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

class ExcludedRowsTest {
    private static final PublicationFacts INTACT = healthy().publicationFacts();
    private static final PublicationFacts BROKEN =
            healthy().publicationWithoutTable().publicationFacts();

    @Test
    void onlyARecoveryAfterTheCorrectionEndsTheFault() {
        assertThat(after(INTACT, BROKEN, INTACT).fault()).isPresent();
        assertThat(after(INTACT, BROKEN, marked(BROKEN, "1"), marked(INTACT, "1"))
                        .fault())
                .isPresent();
        assertThat(after(INTACT, BROKEN, marked(INTACT, "1")).fault()).isEmpty();
    }

    @Test
    void aMarkThatDisappearsWithItsTableIsNoRecovery() {
        assertThat(after(INTACT, marked(BROKEN, "1"), INTACT).fault()).isPresent();
    }

    @Test
    void aPipelineThatIsBeingSetUpHasNoFault() {
        assertThat(after(BROKEN, INTACT).fault()).isEmpty();
    }

    @Test
    void aFaultThatPrecedesTheMonitorCountsIfTheConnectorHasStreamed() {
        PublicationFacts ofConnector =
                healthy().config(Map.of()).publicationWithoutTable().publicationFacts();

        assertThat(ExcludedRows.NONE.after(ofConnector, true, Optional.empty()).fault())
                .isPresent();
        assertThat(ExcludedRows.NONE.after(ofConnector, false, Optional.empty()).fault())
                .isEmpty();
        assertThat(ExcludedRows.NONE.after(BROKEN, true, Optional.empty()).fault())
                .as("with assumed names")
                .isEmpty();
    }

    @Test
    void aChangeIsPendingUntilAComparisonHasPassedIt() {
        ExcludedRows changed = after(at(10, 100), at(10, 200), at(250, 300), at(250, 400));

        assertThat(changed.pending().map(ComparedRows::before)).contains(200L);
        assertThat(changed.with(new ComparisonResult.Undecided("down")).pending())
                .isPresent();
        assertThat(changed.with(new ComparisonResult.Missing(2)).pending().map(ComparedRows::missing))
                .contains(2L);
        assertThat(changed.with(new ComparisonResult.Complete(240)).pending()).isPresent();
        assertThat(changed.with(new ComparisonResult.Complete(400)).pending()).isEmpty();
    }

    @Test
    void aCompleteComparisonEndsAFaultThatASampleHasShown() {
        ExcludedRows corrected = after(at(10, 100), with(BROKEN, Marks.NONE, 10, 200), at(250, 300));

        assertThat(corrected.pending().map(ComparedRows::before)).contains(100L);
        assertThat(corrected.with(new ComparisonResult.Missing(1)).fault()).isPresent();
        assertThat(corrected.with(new ComparisonResult.Complete(300)).fault()).isEmpty();
    }

    @Test
    void theOffsetRevealsAChangeBeforeTheFirstSampleEvenIfConnectAnswersLate() {
        ExcludedRows withoutOffset = after(at(250, 300));

        assertThat(withoutOffset.pending()).isEmpty();
        assertThat(withoutOffset.after(at(250, 300), true, Optional.of(100L)).pending())
                .isPresent();
    }

    @Test
    void aNewOffsetDoesNotHideWhatTheRegistryKnows() {
        PublicationFacts registered = with(INTACT, new Marks("", Optional.of(100L), true), 250, 300);

        assertThat(ExcludedRows.NONE.after(registered, true, Optional.of(290L)).pending())
                .isPresent();
    }

    @Test
    void theTransactionsOfAnotherServerHideNoChange() {
        assertThat(after(at(10, 9000), at(20, 100)).pending()).isEmpty();
        assertThat(after(at(10, 9000), at(20, 100), at(150, 200)).pending()).isPresent();
    }

    @Test
    void acceptingARowFilterEndsOnlyTheFaultThatItBegan() {
        PublicationFacts filtered = healthy().rowFilter("(id > 5)").publicationFacts();
        PublicationFacts accepted = new PublicationFacts(
                filtered.pipeline(),
                filtered.catalog(),
                Set.of(PublicationFacts.ROW_FILTER),
                filtered.writes(),
                filtered.marks(),
                filtered.change(),
                List.of());

        assertThat(after(INTACT, filtered, accepted).fault()).isEmpty();
        assertThat(after(INTACT, filtered, INTACT).fault()).isPresent();
        assertThat(after(INTACT, BROKEN, filtered, accepted).fault()).isPresent();
    }

    private static ExcludedRows after(PublicationFacts... samples) {
        ExcludedRows rows = ExcludedRows.NONE;
        for (PublicationFacts sample : samples) {
            rows = rows.after(sample, false, Optional.empty());
        }
        return rows;
    }

    private static PublicationFacts marked(PublicationFacts facts, String mark) {
        return with(facts, new Marks(mark, Optional.empty(), false), 0, 0);
    }

    private static PublicationFacts at(long lastChange, long next) {
        return with(INTACT, Marks.NONE, lastChange, next);
    }

    private static PublicationFacts with(PublicationFacts facts, Marks marks, long lastChange, long next) {
        PublicationChange change = new PublicationChange(lastChange, 0, next, next);
        return new PublicationFacts(
                facts.pipeline(), facts.catalog(), facts.accepted(), facts.writes(), marks, change, List.of());
    }
}
