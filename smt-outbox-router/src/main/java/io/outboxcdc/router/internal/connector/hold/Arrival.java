package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.offset.RecordOffset;
import io.outboxcdc.router.internal.smt.decode.ChangeReader;
import io.outboxcdc.router.internal.smt.decode.OutboxEvent;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.Optional;

/** An event of an aggregate, with the change record that carries it. */
record Arrival(SourceRecord record, OutboxEvent event, Aggregate aggregate) {

    static Optional<Arrival> of(SourceRecord record, ChangeReader reader) {
        return reader.read(record) instanceof OutboxEvent event
                ? Aggregate.of(event).map(aggregate -> new Arrival(record, event, aggregate))
                : Optional.empty();
    }

    long step() {
        return RecordOffset.stepOf(record);
    }
}
