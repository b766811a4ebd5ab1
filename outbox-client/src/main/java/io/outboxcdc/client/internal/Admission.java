package io.outboxcdc.client.internal;

import org.apache.kafka.common.TopicPartition;

import java.util.Optional;

/** Implemented by a handler that decides when it receives stored messages. */
public interface Admission {
    /** Admits every message. */
    Admission ALWAYS = new Admission() {
        @Override
        public boolean accepts(TopicPartition partition) {
            return true;
        }

        @Override
        public Optional<Runnable> admit(TopicPartition partition) {
            return Optional.of(() -> {});
        }
    };

    /** Whether the partition's messages are wanted now. */
    boolean accepts(TopicPartition partition);

    /**
     * Called before a message's transaction begins, and can block.
     *
     * @return what to run once the outcome is recorded, or empty if the message must stay stored
     */
    Optional<Runnable> admit(TopicPartition partition);
}
