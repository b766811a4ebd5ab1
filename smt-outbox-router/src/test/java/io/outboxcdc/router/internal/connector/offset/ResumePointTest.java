package io.outboxcdc.router.internal.connector.offset;

import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** Derives from an offset where to resume, so that a restart neither skips nor duplicates a record. */
class ResumePointTest {

    private static final long LAST_COMMIT = 500;

    /** The transaction began before the last commit; a message shares its LSN with the rows of a COPY, at any place among them. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void onlyTheRestOfAPartlyDeliveredTransactionIsDelivered(int rowsBeforeTheMessage) {
        List<Map<String, Object>> offsets = new ArrayList<>(List.of(
                offset("BEGIN", 100, 0),
                offset("INSERT", 100, 1),
                offset("INSERT", LAST_COMMIT, 1),
                offset("INSERT", 700, 1),
                offset("INSERT", 700, 2),
                offset("COMMIT", 900, 0)));
        offsets.add(3 + rowsBeforeTheMessage, offset("MESSAGE", 700, 1));
        List<SourceRecord> records = new LsnTally()
                .completed(offsets.stream().map(ResumePointTest::record).toList());

        for (int last = 0; last < records.size() - 1; last++) {
            Map<String, ?> stored = records.get(last).sourceOffset();
            assertThat(at(stored).undelivered(records))
                    .as("after %s", stored)
                    .isEqualTo(records.subList(last + 1, records.size()));
        }
    }

    @Test
    void anOffsetOfDebeziumsOwnClassLeavesOutNothingElseOfItsLsn() {
        SourceRecord row = record(offset("INSERT", 700, 1));
        SourceRecord message = record(offset("MESSAGE", 700, 1));

        assertThat(at(row.sourceOffset()).undelivered(List.of(row, message))).containsExactly(message);
        assertThat(at(message.sourceOffset()).undelivered(List.of(message, row)))
                .containsExactly(row);
    }

    @ParameterizedTest
    @ValueSource(strings = {"txId", "ts_usec"})
    void anotherTransactionIsDeliveredWhateverItsPositions(String differs) {
        List<SourceRecord> other = List.of(record(with(offset("INSERT", 100, 1), differs, 8L)));

        assertThat(at(offset("INSERT", 700, 2)).undelivered(other)).isEqualTo(other);
    }

    @Test
    void outsideOfTransactionsNothingIsLeftOut() {
        Map<String, Object> message = without(offset("MESSAGE", 700, 0), "txId");
        List<SourceRecord> records = List.of(record(message));

        assertThat(at(message).undelivered(records)).isEqualTo(records);
    }

    @Test
    void whereTheRowsOfAnLsnWereNotCountedAllOfThemAreDelivered() {
        List<SourceRecord> row = List.of(record(offset("INSERT", 700, 1)));

        assertThat(at(without(offset("INSERT", 700, 1), "lsn_events_processed")).undelivered(row))
                .isEqualTo(row);
    }

    @Test
    void numbersAreTheSameInEveryType() {
        Map<String, Object> stored = with(offset("INSERT", 700, 2), "txId", 7);

        assertThat(at(stored).undelivered(List.of(record(offset("INSERT", 700, 2)))))
                .isEmpty();
    }

    @Test
    void debeziumIsToReadFromTheLastCommitAndToSearchNothing() {
        assertThat(lastCommit(offset("INSERT", 700, 2)))
                .isEqualTo(Map.of("lsn", LAST_COMMIT, "lsn_commit", LAST_COMMIT, "txId", 7L, "ts_usec", 1L));
    }

    @Test
    void beforeTheFirstCommitItReadsFromTheLastRow() {
        assertThat(lastCommit(without(offset("INSERT", 700, 2), "lsn_commit")))
                .extractingByKeys("lsn", "lsn_commit")
                .allMatch(Long.valueOf(700)::equals);
    }

    @Test
    void aHeartbeatBeforeTheFirstMessageKeepsTheStoredOffset() {
        ResumePoint point = at(offset("INSERT", 700, 2));

        assertThat(point.undelivered(List.of(record(lastCommit(point.stored())))))
                .containsExactly(record(point.stored()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot", "incremental_snapshot_collections"})
    void aSnapshotIsLeftToDebezium(String key) {
        Map<String, Object> offset = with(offset("INSERT", 100, 1), key, "x");
        List<SourceRecord> rows = List.of(record(offset), record(without(offset, "lsn_proc")));

        assertThat(ResumePoint.of(offset)).isEmpty();
        assertThat(at(offset("INSERT", 700, 2)).undelivered(rows)).isEqualTo(rows);
    }

    @Test
    void soIsAConnectorThatHasReadNothing() {
        assertThat(ResumePoint.of(Map.of("lsn", 100L, "txId", 7L))).isEmpty();
    }

    private static Map<String, ?> lastCommit(Map<String, ?> stored) {
        StoredPosition position = StoredPosition.of(stored).orElseThrow();
        return SourceOffset.startingAt(stored, position.commit(), position.commitMicros());
    }

    private static ResumePoint at(Map<String, ?> stored) {
        return ResumePoint.of(stored).orElseThrow();
    }

    private static Map<String, Object> offset(String type, long lsn, long rows) {
        return Map.of(
                "messageType", type,
                "lsn", lsn,
                "lsn_proc", lsn,
                "lsn_commit", LAST_COMMIT,
                "lsn_events_processed", rows,
                "txId", 7L,
                "ts_usec", 1L);
    }

    private static Map<String, Object> with(Map<String, Object> offset, String key, Object value) {
        Map<String, Object> changed = new HashMap<>(offset);
        changed.put(key, value);
        return changed;
    }

    private static Map<String, Object> without(Map<String, Object> offset, String key) {
        Map<String, Object> changed = new HashMap<>(offset);
        changed.remove(key);
        return changed;
    }

    private static SourceRecord record(Map<String, ?> offset) {
        return new SourceRecord(Map.of("server", "outbox"), offset, "topic", null, null);
    }
}
