package io.outboxcdc.router.internal.smt.route;

import io.outboxcdc.router.internal.smt.decode.OutboxEvent;
import io.outboxcdc.router.internal.smt.decode.PayloadEnvelope;
import io.outboxcdc.router.internal.smt.json.JsonExpansion;
import io.outboxcdc.router.internal.smt.json.NotExpressibleException;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/**
 * A record's value that is more than the payload column as it is: expanded JSON, an envelope, or both.
 *
 * @param besidePayload what is written beside the payload's text, in bytes before conversion: the envelope's columns, and
 *                      the schema, since JsonConverter writes it with each value
 */
record StructuredValue(Schema schema, Object value, long besidePayload) {

    /**
     * @param payload never null: that makes a tombstone or a dead letter
     * @throws NotExpressibleException if the payload is to be expanded and cannot be
     */
    static StructuredValue of(
            OutboxEvent event, Object payload, String aggregateType, @Nullable JsonExpansion expansion)
            throws NotExpressibleException {
        StructuredValue value = new StructuredValue(event.table().payload().schema(), payload, 0);
        if (expansion != null && payload instanceof String text) {
            JsonExpansion.Expanded expanded = expansion.expand(text);
            value = new StructuredValue(
                    expanded.schema(), expanded.value(), value.besidePayload + expanded.schemaBytes());
        }
        if (event.table().envelope().isPresent()) {
            Struct envelope =
                    event.table().envelope().get().wrap(value.schema, value.value, event.row(), aggregateType);
            value = new StructuredValue(
                    envelope.schema(), envelope, value.besidePayload + PayloadEnvelope.sizeBesidePayload(envelope));
        }
        return value;
    }
}
