package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.offset.RecordOffset;
import io.outboxcdc.router.internal.smt.decode.ChangeReader;
import io.outboxcdc.router.internal.smt.decode.OutboxEvent;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.Optional;

/** An event of an aggregate, with the change record that carries it. */
record Arrival(SourceRecord record, OutboxEvent event, Aggregate aggregate) {

    /**
     * Empty for an event that lacks a value, because the ledger would get no whole copy of it. The router makes it a dead letter
     * instead, which needs its row.
     */
    static Optional<Arrival> of(SourceRecord record, ChangeReader reader) {
        return reader.read(record) instanceof OutboxEvent event
                        && !event.table().lacksValue(event.row())
                ? Aggregate.of(event).map(aggregate -> new Arrival(record, event, aggregate))
                : Optional.empty();
    }

    long step() {
        return RecordOffset.stepOf(record);
    }
}
