package io.outboxcdc.client.inbox;

import org.apache.kafka.common.TopicPartition;

import java.util.UUID;

/**
 * The first message of a lane, as a search found it. A lane is the queue of stored messages with one topic and key, and locking
 * its head locks the lane.
 *
 * @param version the row's {@code xmin}, which reveals a change since the search
 * @param touched whether a transaction has locked the row and left no outcome
 */
record LaneHead(UUID lane, long seq, String version, TopicPartition partition, boolean touched) {
    /** A rollback leaves its transaction id in {@code xmax}. A row that was locked and then updated has its own writer's there. */
    static final String TOUCHED = "(xmax <> '0' AND xmax <> xmin)";
}
