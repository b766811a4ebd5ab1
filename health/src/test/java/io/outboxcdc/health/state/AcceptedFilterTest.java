package io.outboxcdc.health.state;

import org.junit.jupiter.api.Test;

import java.util.Optional;
import java.util.stream.Stream;

import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

class AcceptedFilterTest {

    private final AcceptedFilter filter = new AcceptedFilter(Optional.empty());

    @Test
    void aLockedTableNeitherChangesNorRestoresTheFilter() {
        String locked = "(unreadable while the table is locked)";

        assertThat(Stream.of(locked, "(a = 1)", locked, "(a = 2)", locked, "(a = 1)")
                        .map(this::isAccepted))
                .containsExactly(true, true, true, false, false, true);
    }

    private boolean isAccepted(String condition) {
        return filter.applyTo(healthy()
                        .rowFilter(condition)
                        .accepting(PublicationFacts.ROW_FILTER)
                        .publicationFacts())
                .problem()
                .isEmpty();
    }
}
