package io.outboxcdc.health.state;

import org.junit.jupiter.api.Test;

import java.util.Map;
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

        assertThat(ExcludedRows.NONE.after(ofConnector, true, false).fault()).isPresent();
        assertThat(ExcludedRows.NONE.after(ofConnector, false, false).fault()).isEmpty();
        assertThat(ExcludedRows.NONE.after(BROKEN, true, false).fault())
                .as("with assumed names")
                .isEmpty();
    }

    @Test
    void aRecreatedPublicationIsAFault() {
        assertThat(after(INTACT)
                        .after(INTACT, true, true)
                        .after(INTACT, true, false)
                        .fault())
                .isPresent();
    }

    @Test
    void acceptingARowFilterEndsOnlyTheFaultThatItBegan() {
        PublicationFacts filtered = healthy().rowFilter("(id > 5)").publicationFacts();
        PublicationFacts accepted = new PublicationFacts(
                filtered.pipeline(), filtered.catalog(), Set.of(PublicationFacts.ROW_FILTER), filtered.writes(), "");

        assertThat(after(INTACT, filtered, accepted).fault()).isEmpty();
        assertThat(after(INTACT, filtered, INTACT).fault()).isPresent();
        assertThat(after(INTACT, BROKEN, filtered, accepted).fault()).isPresent();
    }

    private static ExcludedRows after(PublicationFacts... samples) {
        ExcludedRows rows = ExcludedRows.NONE;
        for (PublicationFacts sample : samples) {
            rows = rows.after(sample, false, false);
        }
        return rows;
    }

    private static PublicationFacts marked(PublicationFacts facts, String mark) {
        return new PublicationFacts(facts.pipeline(), facts.catalog(), facts.accepted(), facts.writes(), mark);
    }
}
