package io.outboxcdc.router.internal.connector.acks;

import org.apache.kafka.common.TopicPartition;

import java.util.Comparator;

/** Offsets that Kafka acknowledged, and then dropped or gave to other records. {@code end} is exclusive. */
record Gap(TopicPartition partition, long from, long end) {

    /** Sorts heartbeat partitions last, so that an error message names an event partition. */
    static final Comparator<Gap> EVENTS_FIRST =
            Comparator.comparing(gap -> gap.partition.topic().startsWith("__"));

    String describe() {
        return "partition " + partition + " went back from offset " + end + " to " + from;
    }
}
