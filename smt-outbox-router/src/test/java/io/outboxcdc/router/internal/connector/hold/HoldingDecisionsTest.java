package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.offset.RecordOffset;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.LongStream;

import static org.assertj.core.api.Assertions.assertThat;

class HoldingDecisionsTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            # purged, written, offered, committed, purge up to
            10,       12,      15,      13,        13
            10,       14,      15,      11,        11
            10,       12,      15,      99,        15
            10,       12,      15,      10,
            10,       10,      15,      15,
            4,        10,      10,      10,        10
            """)
    void onlyWhatKafkaCommittedOfThisStreamIsPurged(
            long purged, long written, long offered, long committed, @Nullable Long upTo) {
        HoldSteps steps = new HoldSteps(10, purged);
        LongStream.range(10, written).forEach(step -> steps.next());
        steps.markWritten();
        LongStream.range(written, offered).forEach(step -> steps.next());
        steps.markOffered();
        steps.next();
        steps.committed(committed);

        assertThat(steps.purgeable()).isEqualTo(upTo == null ? OptionalLong.empty() : OptionalLong.of(upTo));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # the read had changes, events added to due queues, released, checked since, may release more
            true,  0, 0, false, false
            true,  2, 4, false, true
            true,  2, 5, false, false
            false, 0, 9, false, true
            false, 0, 9, true,  false
            """)
    void releasesOutpaceWritersAndUseAnIdleStream(
            boolean changes, int added, int released, boolean checked, boolean more) {
        ReleaseTurn turn = new ReleaseTurn();
        turn.read(changes);
        assertThat(turn.mayRelease()).isTrue();

        LongStream.range(0, added).forEach(event -> turn.queueGrew());
        turn.released(released);
        if (checked) {
            turn.endIdle();
        }

        assertThat(turn.mayRelease()).isEqualTo(more);
    }

    @ParameterizedTest
    @CsvSource({"1, false, SEND", "2, false, SEND", "1, true, FAIL", "2, true, POSTPONE"})
    void theLimitFailsOnlyTheFirstRecordOfABatch(long step, boolean overLimit, OfferedBatch.Admission admission) {
        assertThat(batchOf(3).admission(step, overLimit)).isEqualTo(admission);
    }

    @Test
    void postponedRecordsStartTheNextBatch() {
        OfferedBatch batch = batchOf(3);
        assertThat(batch.postponed().records()).isEmpty();
        assertThat(batch.lastSendable(3)).isEqualTo(3);

        batch.postponeFrom(2);

        assertThat(batch.lastSendable(3)).isOne();
        assertThat(batch.postponed().records()).map(RecordOffset::stepOf).containsExactly(2L, 3L);
        assertThat(batch.postponed().admission(2, true)).isEqualTo(OfferedBatch.Admission.FAIL);
    }

    private static OfferedBatch batchOf(long size) {
        return OfferedBatch.ofStream(LongStream.rangeClosed(1, size)
                .mapToObj(step -> new SourceRecord(
                        Map.of(), RecordOffset.stepped(Map.of("lsn", step), step, () -> 0), "outbox", null, null))
                .toList());
    }
}
