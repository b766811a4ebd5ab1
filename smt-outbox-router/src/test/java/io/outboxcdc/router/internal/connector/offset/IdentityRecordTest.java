package io.outboxcdc.router.internal.connector.offset;

import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class IdentityRecordTest {

    @Test
    void copiesKeepEveryFieldAndStayDistinctAsMapKeys() {
        SourceRecord record = new SourceRecord(
                Map.of("server", "outbox"),
                Map.of("lsn", 7L),
                "topic",
                2,
                Schema.INT32_SCHEMA,
                1,
                Schema.STRING_SCHEMA,
                "value",
                3L,
                new ConnectHeaders().addString("name", "header"));

        List<SourceRecord> copies = IdentityRecord.copiesOf(List.of(record, record), offset -> offset);

        assertThat(new HashSet<>(copies))
                .hasSize(2)
                .allSatisfy(copy -> assertThat(copy)
                        .usingRecursiveComparison()
                        .ignoringFields("sequence")
                        .isEqualTo(record));
    }

    @Test
    void consecutiveRecordsShareAnEqualPartitionAndKeepADifferentOne() {
        List<SourceRecord> records = Stream.of("a", "a", "b")
                .map(server -> new SourceRecord(Map.of("server", server), null, "topic", null, null))
                .toList();

        List<SourceRecord> copies = IdentityRecord.copiesOf(records, offset -> offset);

        assertThat(copies.get(1).sourcePartition()).isSameAs(records.get(0).sourcePartition());
        assertThat(copies.get(2).sourcePartition()).isEqualTo(Map.of("server", "b"));
    }
}
