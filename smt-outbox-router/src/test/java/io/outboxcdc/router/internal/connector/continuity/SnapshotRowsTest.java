package io.outboxcdc.router.internal.connector.continuity;

import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;

import static org.assertj.core.api.Assertions.assertThat;

class SnapshotRowsTest {

    private static final Schema PUBLISHED = columns().build();
    private static final Schema ALL =
            columns().field("created_at", Schema.OPTIONAL_STRING_SCHEMA).build();

    @Test
    void aRowIsRecognizedOnceByItsPublishedColumns() {
        SnapshotRows snapshot = new SnapshotRows(ALL);
        snapshot.add(row(ALL, "a", 1).put("created_at", "today"));

        assertThat(snapshot.remove(row(PUBLISHED, "b", 1))).isFalse();
        assertThat(snapshot.remove(row(PUBLISHED, "a", 2))).isFalse();
        assertThat(snapshot.remove(row(PUBLISHED, "a", 1))).isTrue();
        assertThat(snapshot.remove(row(PUBLISHED, "a", 1))).isFalse();
    }

    @Test
    void thePayloadIsNotConsumed() {
        Struct row = row(ALL, "a", 1);

        new SnapshotRows(ALL).add(row);

        assertThat(row).isEqualTo(row(ALL, "a", 1));
    }

    private static SchemaBuilder columns() {
        return SchemaBuilder.struct().field("id", Schema.STRING_SCHEMA).field("payload", Schema.BYTES_SCHEMA);
    }

    private static Struct row(Schema schema, String id, int payload) {
        return new Struct(schema).put("id", id).put("payload", ByteBuffer.wrap(new byte[] {(byte) payload}));
    }
}
