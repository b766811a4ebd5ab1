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
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class PassedLabelTest {
    private static final long ROUTING = 7;
    private static final PassedTransactions INITIAL =
            new PassedTransactions(new Bound(10, 100, 1), Bound.ORIGIN, ROUTING);

    private final PassedLabel label = new PassedLabel(INITIAL, 100);

    @ParameterizedTest
    @CsvSource({"100, 0", "101, 10", "199, 10", "200, 20", "5000, 20"})
    void anOffsetCoversOnlyTheSamplesThatItHasPassed(long position, long until) {
        label.add(new Bound(10, 100, 1), 10);
        label.add(new Bound(20, 200, 2), 20);

        assertThat(until(position)).isEqualTo(until);
    }

    @Test
    void aLongBacklogKeepsEarlierSamples() {
        for (long n = 1; n <= 1000; n++) {
            label.add(new Bound(n, 100 * n, n), n);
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

    @Test
    void anOpenTransactionLeavesLaterOnesInDoubt() {
        label.add(new Bound(10, 100, 1), 10);
        label.add(new Bound(20, 200, 2), 25);
        label.add(new Bound(20, 300, 3), 320);
        label.add(new Bound(400, 400, 4), 400);

        assertThat(Stream.of(200L, 300L, 400L)
                        .map(position -> passed(Map.of("lsn_commit", position)).xmax()))
                .containsExactly(25L, 320L, 400L);
        assertThat(until(300)).isEqualTo(20);
    }

    @ParameterizedTest
    @CsvSource({
        // sampled id, then the last message with its id and its seconds after the sample, xmax
        "20, COMMIT, 500, 60, 501",
        "20, INSERT, 500, 60, 500",
        "20, COMMIT, 500, 3, 20",
        "20, COMMIT, 15, 60, 20",
        "4294967290, COMMIT, 10, 60, 4294967307"
    })
    void aStreamFarBeyondItsLastSampleLeavesWhatItReadInDoubt(
            long sampled, String type, long last, long seconds, long xmax) {
        label.add(new Bound(sampled, 200, 2), sampled);

        assertThat(passed(Map.of(
                                "lsn_commit",
                                900,
                                "lsn_proc",
                                900,
                                "messageType",
                                type,
                                "txId",
                                last,
                                "ts_usec",
                                seconds * 1_000_000))
                        .xmax())
                .isEqualTo(xmax);
    }

    private long until(long position) {
        return passed(Map.of("lsn_commit", position)).until().xid();
    }

    private PassedTransactions passed(Map<String, ?> offset) {
        return PassedTransactions.of(RecordOffset.labelled(offset, label::addTo, null), ROUTING)
                .orElseThrow();
    }
}
