package io.outboxcdc.router;

import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.stream.Stream;

import static io.outboxcdc.router.OutboxRow.aRow;
import static io.outboxcdc.router.RouterUnderTest.header;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Rows of MySQL and MariaDB. Their schema name differs from the database's, as it does after Avro's name adjustment. */
class BinlogRowTest {

    private final RouterUnderTest router = RouterUnderTest.asShipped(
            "table.include.list",
            "shop-eu.outbox",
            "cloudevents.headers",
            "true",
            "cloudevents.content.type",
            "application/json",
            "table.fields.additional.placement",
            "aggregate_id:header:order");

    @Test
    void binaryColumnsAreTextInHeaders() {
        OutboxRow row = row().with("id", Schema.BYTES_SCHEMA, bytes(OutboxRow.ID))
                .with("aggregate_id", Schema.BYTES_SCHEMA, bytes("00ff"));

        SourceRecord event = router.route(row);

        assertThat(Stream.of("id", "ce_id", "ce_subject", "order").map(name -> header(event, name)))
                .containsExactly(OutboxRow.ID, OutboxRow.ID, "00ff", "00ff");
        assertThat(event.key()).isEqualTo(bytes("00ff"));
        assertThat(header(router.refuse(row.with("payload", null), DeadLetterReason.PAYLOAD_MISSING), "id"))
                .isEqualTo(OutboxRow.ID);
        router.refuse(row.with("id", bytes("")), DeadLetterReason.ID_MISSING);
    }

    @Test
    void aDeadLetterHasItsPosition() {
        SourceRecord letter = router.refuse(row().with("payload", null), DeadLetterReason.PAYLOAD_MISSING);

        assertThat(header(letter, "outbox.source.binlog")).isEqualTo("bin.000007:4096:2");
        assertThat(header(letter, "outbox.source.tx")).isEqualTo("0-1-9");
    }

    @Test
    void theSequenceSortsByFileOffsetAndRow() {
        assertThat(Stream.of(
                                aRow().inBinlog("a.b.999999", 15, 15),
                                aRow().inBinlog("a.b.999999", 15, 16),
                                aRow().inBinlog("a.b.999999", 16, 0),
                                aRow().inBinlog("a.b.1000000", 4, 0))
                        .map(row -> (String) header(router.route(row), "ce_sequence")))
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void aSnapshotRowHasNoSequence() {
        SourceRecord event = RouterUnderTest.with("cloudevents.headers", "true", "snapshot.events", "route")
                .route(row().operation("r"));

        assertThat(RouterUnderTest.headerNames(event)).contains("ce_id").doesNotContain("ce_sequence");
    }

    @Test
    void theConfiguredContentTypeAppliesUnlessTheRowNamesOne() {
        OutboxRow row = row().with("payload", Schema.STRING_SCHEMA, "{}");

        assertThat(header(router.route(row), "content-type")).isEqualTo("application/json");
        assertThat(header(router.route(row.with("headers", "{\"datacontenttype\":\"text/csv\"}")), "content-type"))
                .isEqualTo("text/csv");
        assertThatThrownBy(() -> RouterUnderTest.with("cloudevents.content.type", "json"))
                .isInstanceOf(ConfigException.class);
    }

    private static OutboxRow row() {
        return aRow().inBinlog("bin.000007", 4096, 2);
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex.replace("-", "")));
    }
}
