package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.offset.RecordOffset;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.PassedTransactions;
import io.outboxcdc.sql.internal.task.PassedTransactions.Bound;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class PassedLabelTest {
    private static final long ROUTING = 7;
    private static final PassedTransactions INITIAL =
            new PassedTransactions(new Bound(10, 100, 1), Bound.ORIGIN, ROUTING);

    private final PassedLabel label = new PassedLabel(INITIAL, 100);

    @ParameterizedTest
    @CsvSource({"100, 0", "101, 10", "199, 10", "200, 20", "5000, 20"})
    void anOffsetCoversOnlyTheSamplesThatItHasPassed(long position, long until) {
        label.add(new Bound(10, 100, 1));
        label.add(new Bound(20, 200, 2));

        assertThat(until(position)).isEqualTo(until);
    }

    @Test
    void aLongBacklogKeepsEarlierSamples() {
        for (long n = 1; n <= 1000; n++) {
            label.add(new Bound(n, 100 * n, n));
        }

        assertThat(until(50_000)).isBetween(400L, 500L);
        assertThat(until(100_000)).isEqualTo(1000);
    }

    @Test
    void aMovedOffsetOrAnotherRoutingVoidsTheLabel() {
        Map<String, Object> offset = new HashMap<>(Map.of("lsn_commit", 150));
        INITIAL.addTo(offset);
        assertThat(PassedTransactions.of(offset, ROUTING)).contains(INITIAL);

        assertThat(PassedTransactions.of(offset, ROUTING + 1)).isEmpty();
        offset.put("lsn_commit", 151);
        assertThat(PassedTransactions.of(offset, ROUTING)).isEmpty();
        assertThat(PassedTransactions.of(Map.of(OffsetKey.PASSED.key, "1:x"), ROUTING))
                .isEmpty();
    }

    private long until(long position) {
        return PassedTransactions.of(RecordOffset.labelled(Map.of("lsn_commit", position), label::addTo, null), ROUTING)
                .orElseThrow()
                .until()
                .xid();
    }
}
