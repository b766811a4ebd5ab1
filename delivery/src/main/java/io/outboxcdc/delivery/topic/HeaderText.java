package io.outboxcdc.delivery.topic;

import io.outboxcdc.pipeline.kafka.RecordText;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Headers;

import java.util.Optional;

/** Reads the headers that the router writes, whichever header converter they went through. */
public final class HeaderText {
    public static final String ID = "id";
    public static final String ERROR_REASON = "outbox.error.reason";

    /** Marks a replayed event. It comes from the row's headers column, where names starting with {@code outbox.} are reserved. */
    public static final String REPLAY = "outbox-replay";

    private HeaderText() {}

    /** The last header of that name; empty when it is missing or null. */
    public static Optional<String> of(Headers headers, String name) {
        return RecordText.header(headers, name);
    }

    /** The event id; empty text if the record has none. */
    public static String id(ConsumerRecord<?, ?> record) {
        return of(record.headers(), ID).orElse("");
    }
}
