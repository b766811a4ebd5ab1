package io.outboxcdc.router.internal.connector.tuning;

import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/** A record that is equal only to itself. With exactly-once, Connect uses each record as a map key, which hashes the whole row. */
public final class IdentityRecord extends SourceRecord {

    private static final AtomicLong COPIES = new AtomicLong();

    private final long sequence = COPIES.getAndIncrement();

    private IdentityRecord(SourceRecord record, UnaryOperator<Map<String, ?>> offsets) {
        super(
                record.sourcePartition(),
                record.sourceOffset() == null ? null : offsets.apply(record.sourceOffset()),
                record.topic(),
                record.kafkaPartition(),
                record.keySchema(),
                record.key(),
                record.valueSchema(),
                record.value(),
                record.timestamp(),
                record.headers());
    }

    public static List<SourceRecord> copiesOf(List<SourceRecord> records, UnaryOperator<Map<String, ?>> offsets) {
        return records.stream()
                .<SourceRecord>map(record -> new IdentityRecord(record, offsets))
                .toList();
    }

    /** A number that increases with each record created. Records must be created in the order in which Connect receives them. */
    public long sequence() {
        return sequence;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(this);
    }
}
