package io.outboxcdc.router.internal.route;

import io.outboxcdc.router.internal.decode.Change;
import io.outboxcdc.router.internal.decode.OutboxEvent;
import io.outboxcdc.router.internal.model.DeadLetterReason;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.Headers;
import org.jspecify.annotations.Nullable;

import java.util.Optional;

/** The router's decision about a new outbox row. */
public sealed interface Verdict {

    /**
     * Send a new record in the place of the one that came.
     *
     * @param headers        to be set, each name once; other headers of the record stay
     * @param replacedTime   whether the row's time was one that Kafka would refuse
     * @param droppedHeaders how many of the row's headers were omitted because their names are invalid, reserved or already set
     * @param invalidTrace   whether the row's trace was left out
     */
    record Publish(
            String topic,
            @Nullable Integer partition,
            Schema keySchema,
            Object key,
            @Nullable Schema valueSchema,
            @Nullable Object value,
            @Nullable Long timestamp,
            Headers headers,
            boolean replacedTime,
            int droppedHeaders,
            boolean invalidTrace)
            implements Verdict {}

    /**
     * The row is not a valid event.
     *
     * @param column the invalid column; empty if the whole record is at fault
     * @param why a clause for the error message, which quotes no value
     */
    record DeadLetter(OutboxEvent event, DeadLetterReason reason, Optional<String> column, String why)
            implements Verdict {

        public DeadLetter(Change.Refused refused) {
            this(refused.event(), refused.reason(), Optional.empty(), refused.why());
        }
    }
}
