package io.outboxcdc.router.internal.connector.offset;

import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/** A record that is equal only to itself. With exactly-once, Connect uses each record as a map key, which hashes the whole row. */
public final class IdentityRecord extends SourceRecord {

    private static final AtomicLong COPIES = new AtomicLong();

    private final long sequence = COPIES.getAndIncrement();

    private IdentityRecord(
            SourceRecord record, @Nullable Map<String, ?> partition, UnaryOperator<Map<String, ?>> offsets) {
        super(
                partition,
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

    /** Equal source partitions become one object. Debezium gives each record its own map, which Connect hashes and compares. */
    public static List<SourceRecord> copiesOf(List<SourceRecord> records, UnaryOperator<Map<String, ?>> offsets) {
        List<SourceRecord> copies = new ArrayList<>(records.size());
        Map<String, ?> partition = null;
        for (SourceRecord record : records) {
            if (!Objects.equals(partition, record.sourcePartition())) {
                partition = record.sourcePartition();
            }
            copies.add(new IdentityRecord(record, partition, offsets));
        }
        return copies;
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
