package io.outboxcdc.router.internal.smt.route;

import io.outboxcdc.router.internal.smt.decode.Change;
import io.outboxcdc.router.internal.smt.decode.OutboxEvent;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;
import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** The router's decision about a record. */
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
            OutboxEvent event,
            String topic,
            @Nullable Integer partition,
            Schema keySchema,
            @Nullable Object key,
            @Nullable Schema valueSchema,
            @Nullable Object value,
            @Nullable Long timestamp,
            Headers headers,
            boolean replacedTime,
            int droppedHeaders,
            boolean invalidTrace)
            implements Verdict {

        public <R extends ConnectRecord<R>> R replace(R change) {
            return change.newRecord(
                    topic, partition, keySchema, key, valueSchema, value, timestamp, joined(change.headers()));
        }

        /** Takes one pass, because {@link Headers#remove} walks the whole list for each name. */
        private Headers joined(Headers incoming) {
            if (incoming.isEmpty()) {
                return headers;
            }
            Set<String> names = new HashSet<>();
            headers.forEach(header -> names.add(header.key()));
            Headers all = new ConnectHeaders();
            for (Header header : incoming) {
                if (!names.contains(header.key())) {
                    all.add(header);
                }
            }
            headers.forEach(all::add);
            return all;
        }
    }

    /** A change to the outbox that is not an event, such as a DELETE. */
    record Drop(Change.OfOutbox change) implements Verdict {}

    /** An event whose aggregate is held. The task offers it again later. */
    record Hold() implements Verdict {}

    /** A record that is not from an outbox, such as a heartbeat. */
    record PassThrough() implements Verdict {}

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
