package io.outboxcdc.router.internal.connector.offset;

import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Counts the rows that share an LSN, so that a restart under Debezium 3.6 neither duplicates the last row nor skips
 * the rest of a COPY.
 */
class LsnTallyTest {

    private static final String ROW = "outbox.public.outbox.Envelope";
    private static final String HEARTBEAT = "io.debezium.connector.common.Heartbeat";

    private final LsnTally tally = new LsnTally();

    @Test
    void rowsOfOneLsnAreCountedOverBatchesAndHeartbeatsAreNot() {
        assertThat(counts(at(1, ROW), at(2, ROW), at(2, HEARTBEAT))).containsExactly(1L, 1L, 1L);
        assertThat(counts(at(2, ROW), at(3, HEARTBEAT), at(3, ROW))).containsExactly(2L, 0L, 1L);
    }

    @Test
    void countedChangesAndNonRowRecordsAreUnchanged() {
        List<SourceRecord> records = List.of(
                record(Map.of("messageType", "INSERT", "lsn", 1L, "lsn_events_processed", 5L), ROW),
                record(Map.of("messageType", "COMMIT", "lsn", 2L), HEARTBEAT));

        assertThat(tally.completed(records)).isEqualTo(records);
    }

    private List<Long> counts(SourceRecord... batch) {
        return tally.completed(List.of(batch)).stream()
                .map(record -> (Long) record.sourceOffset().get("lsn_events_processed"))
                .toList();
    }

    private static SourceRecord at(long lsn, String schema) {
        return record(Map.of("messageType", "INSERT", "lsn", lsn), schema);
    }

    private static SourceRecord record(Map<String, ?> offset, String schema) {
        return new SourceRecord(
                Map.of("server", "outbox"),
                offset,
                "topic",
                SchemaBuilder.struct().name(schema).optional().build(),
                null);
    }
}
