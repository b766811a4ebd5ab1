package io.outboxcdc.router.internal.kafka;

import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.utils.Utils;

/** Predicts the choice of Kafka's default partitioner. */
public final class PartitionPosition {

    private PartitionPosition() {}

    /** The record's partition is this number modulo the partition count. */
    public static int of(ProducerRecord<byte[], byte[]> record) {
        if (record.partition() != null) {
            return record.partition();
        }
        return record.key() == null ? 0 : Utils.toPositive(Utils.murmur2(record.key()));
    }
}
