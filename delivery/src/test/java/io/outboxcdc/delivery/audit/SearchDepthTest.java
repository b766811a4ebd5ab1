package io.outboxcdc.delivery.audit;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class SearchDepthTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            # depth,    absent, backdated, next
            WINDOW,     false,  false,
            WINDOW,     false,  true,
            WINDOW,     true,   false,     EXHAUSTIVE
            WINDOW,     true,   true,      SWEEP
            SWEEP,      false,  true,
            SWEEP,      true,   true,      EXHAUSTIVE
            EXHAUSTIVE, true,   false,
            EXHAUSTIVE, true,   true,
            """)
    void aSearchWidensWhileRowsAreAbsent(
            SearchDepth depth, boolean absent, boolean backdated, @Nullable SearchDepth next) {
        assertThat(depth.next(absent, backdated)).isEqualTo(Optional.ofNullable(next));
    }
}
