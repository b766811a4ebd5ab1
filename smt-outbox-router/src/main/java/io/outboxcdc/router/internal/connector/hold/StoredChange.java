package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;
import org.apache.kafka.connect.source.SourceRecord;

import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * The stored form of a held change record. It must restore every value exactly, and Connect's JSON converter loses NaN, mixed
 * decimal scales and very long strings. The key is omitted, because the router ignores it.
 */
final class StoredChange {

    private static final byte FORMAT = 1;
    private static final String CAPTURE_TIME = "ts_ms";

    private StoredChange() {}

    static byte[] write(SourceRecord record) {
        ConnectDataWriter out = begin();
        out.value(record.topic());
        out.value(record.value());
        out.number(record.headers().size());
        for (Header header : record.headers()) {
            out.value(header.key());
            out.value(header.schema() != null);
            if (header.schema() != null) {
                out.schema(header.schema());
            }
            out.value(header.value());
        }
        return out.toBytes();
    }

    /**
     * Restores a record. The capture time becomes the time of the release, or the topic's retention could expire the record on
     * arrival.
     */
    static SourceRecord read(byte[] bytes, Schema schema, SourceRecord position, long nowMillis) {
        ConnectDataReader in = open(bytes);
        String topic = in.text();
        Struct change = (Struct) Objects.requireNonNull(in.value(schema));
        if (schema.field(CAPTURE_TIME) != null) {
            change.put(CAPTURE_TIME, nowMillis);
        }
        Headers headers = new ConnectHeaders();
        for (long left = in.number(); left > 0; left--) {
            String name = in.text();
            Schema type = in.flag() ? in.schema() : null;
            headers.add(name, in.value(type), type);
        }
        return new SourceRecord(
                position.sourcePartition(),
                position.sourceOffset(),
                topic,
                null,
                null,
                null,
                schema,
                change,
                null,
                headers);
    }

    static ConnectDataWriter begin() {
        ConnectDataWriter out = new ConnectDataWriter();
        out.number(FORMAT);
        return out;
    }

    static ConnectDataReader open(byte[] bytes) {
        ConnectDataReader in = new ConnectDataReader(ByteBuffer.wrap(bytes));
        if (in.number() != FORMAT) {
            throw new ConnectException(TaskCode.HOLD_TABLES_UNUSABLE.message(
                    "A held event was stored by a newer plugin. Upgrade this worker's plugin."));
        }
        return in;
    }
}
