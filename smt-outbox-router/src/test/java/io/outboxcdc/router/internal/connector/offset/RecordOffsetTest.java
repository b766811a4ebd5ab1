package io.outboxcdc.router.internal.connector.offset;

import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.OffsetKey;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

import static org.assertj.core.api.Assertions.assertThat;

class RecordOffsetTest {

    private static final Map<String, ?> POSITION = Map.of("lsn", 7L);
    private static final ListPosition WHOLE_LIST = new ListPosition("list", 1, 5, 5, 0);

    private final AtomicLong reads = new AtomicLong();
    private final RecordOffset.Labels labels = offset -> {
        reads.incrementAndGet();
        OffsetKey.SYSTEM_ID.put(offset, "42");
    };

    @Test
    void nothingIsBuiltUntilConnectReadsTheOffset() {
        AtomicLong version = new AtomicLong(1);
        RecordOffset offset = RecordOffset.stepped(RecordOffset.labelled(POSITION, labels, null), 9, version::get);

        assertThat(RecordOffset.stepOf(new SourceRecord(Map.of(), offset, "topic", null, null)))
                .isEqualTo(9);
        assertThat(reads).hasValue(0);
        version.set(2);
        assertThat(offset)
                .isEqualTo(
                        Map.of("lsn", 7L, "outbox_system_id", "42", "outbox_hold_step", 9L, "outbox_hold_version", 2L));
    }

    @Test
    void aListedRowKeepsItsPlaceInTheList() {
        ListPosition row = new ListPosition("list", 1, 2, 5, 1);

        RecordOffset offset = RecordOffset.stepped(
                RecordOffset.labelled(RecordOffset.listed(POSITION, row), labels, WHOLE_LIST), 9, () -> 1);

        assertThat(ListPosition.of(offset)).contains(row);
        assertThat(offset).containsEntry("outbox_system_id", "42");
    }

    @Test
    void aStreamedRecordFollowsTheWholeList() {
        RecordOffset offset = RecordOffset.labelled(POSITION, labels, WHOLE_LIST);

        assertThat(ListPosition.of(offset)).contains(WHOLE_LIST);
        assertThat(offset).containsEntry("outbox_system_id", "42");
    }
}
