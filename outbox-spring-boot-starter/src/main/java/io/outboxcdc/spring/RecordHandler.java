package io.outboxcdc.spring;

import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Passes a deserialized record to the application. */
@FunctionalInterface
interface RecordHandler {

    /** What happened to a record. Only a handled one keeps its claim. */
    enum Outcome {
        HANDLED,
        /** No method handles its event type. */
        SKIPPED,
        /** A filter or an interceptor discarded it. */
        FILTERED
    }

    Outcome handle(ConsumerRecord<Object, Object> record);
}
