package io.outboxcdc.router.internal.connector.offset;

import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class QuietOffsetsTest {

    private static final QuietRange QUIET = new QuietRange(300, 380);

    private QuietOffsets offsets = new QuietOffsets(Optional.empty());

    @Test
    void aKeepaliveDoesNotOvertakeQueuedEvents() {
        assertThat(commit(Map.of("lsn", 100L, "lsn_commit", 100L), QUIET)).isEqualTo(100);
        assertThat(commit(offset("COMMIT", 200, 200), QUIET)).isEqualTo(200);
        assertThat(commit(offset("INSERT", 250, 200), QUIET)).isEqualTo(200);
        assertThat(commit(offset("COMMIT", 300, 300), QUIET)).isEqualTo(380);
    }

    @Test
    void debeziumStartsAtAQuietOffsetWithoutSearching() {
        assertThat(advanced(offset("COMMIT", 300, 300), QUIET))
                .containsEntry("lsn", 380L)
                .doesNotContainKeys("lsn_proc", "messageType");
    }

    @Test
    void theNextTransactionKeepsItsPlaceAndIsNotBeforeTheSlot() {
        commit(offset("COMMIT", 300, 300), QUIET);

        assertThat(advanced(offset("INSERT", 310, 300), QUIET)).containsAllEntriesOf(offset("INSERT", 310, 380));
        assertThat(advanced(offset("COMMIT", 400, 400), QUIET)).isEqualTo(offset("COMMIT", 400, 400));
    }

    @Test
    void aPartlyDeliveredTransactionOrSnapshotKeepsItsOffset() {
        assertThat(commit(offset("INSERT", 310, 300), QUIET)).isEqualTo(300);
        assertThat(commit(Map.of("lsn", 900L, "lsn_commit", 300L, "snapshot", "INITIAL"), QUIET))
                .isEqualTo(300);
    }

    @Test
    void aRestartRemembersTheLastMessage() {
        offsets = new QuietOffsets(StoredPosition.of(advanced(offset("COMMIT", 300, 300), QUIET)));

        StoredPosition next = StoredPosition.of(
                        advanced(Map.of("lsn", 380L, "lsn_commit", 300L), new QuietRange(380, 500)))
                .orElseThrow();

        assertThat(next.commit()).isEqualTo(500);
        assertThat(next.quiet())
                .contains(new StoredPosition.Quiet(300, true, 50, new QuietPositions(List.of(380L, 500L))));
    }

    @Test
    void anOffsetExplainsEveryEarlierPositionAndNoOtherAlignedOne() {
        Map<String, Object> heartbeat = offset("COMMIT", 304, 304);
        List<Long> stored = new ArrayList<>();
        for (long keepalive = 320; keepalive <= 16_000; keepalive += 16) {
            stored.add(commit(heartbeat, new QuietRange(304, keepalive)));
        }

        StoredPosition idle = StoredPosition.of(advanced(heartbeat, new QuietRange(304, 16_000)))
                .orElseThrow();

        StoredPosition.Quiet quiet = idle.quiet().orElseThrow();
        assertThat(idle.commit()).isEqualTo(16_000);
        assertThat(stored).isSorted().doesNotHaveDuplicates().allMatch(quiet::explains);
        assertThat(quiet.positions().listed()).hasSize(33);
        assertThat(List.of(312L, 328L, 15_984L)).noneMatch(quiet::explains);
    }

    private static Map<String, Object> offset(String type, long lsn, long commit) {
        return Map.of("messageType", type, "lsn", lsn, "lsn_proc", lsn, "lsn_commit", commit, "txId", 7L);
    }

    private long commit(Map<String, ?> offset, QuietRange quiet) {
        return StoredPosition.of(advanced(offset, quiet)).orElseThrow().commit();
    }

    private Map<String, Object> advanced(Map<String, ?> offset, QuietRange quiet) {
        SourceRecord record = new SourceRecord(Map.of(), offset, "topic", null, null);
        return RecordOffset.labelled(
                offsets.advanced(List.of(record), 100, quiet, 50).get(0).sourceOffset(),
                all -> SourceOffset.fillIn(all, 100),
                null);
    }
}
