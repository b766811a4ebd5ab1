package io.outboxcdc.router.internal.smt.route;

import io.outboxcdc.router.internal.smt.decode.Column;
import io.outboxcdc.router.internal.smt.decode.OutboxEvent;
import io.outboxcdc.router.internal.smt.decode.PayloadEnvelope;
import io.outboxcdc.router.internal.smt.json.JsonExpansion;
import io.outboxcdc.router.internal.smt.json.NotExpressibleException;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

import java.util.function.Function;

/**
 * A record value that the router builds from the payload: expanded JSON, an envelope around the payload, or both.
 *
 * @param besidePayload the estimated bytes that this adds to the payload's own size, for the size limit. They are the envelope's other
 *     columns and the expanded JSON's schema, which JsonConverter writes into every record
 */
record StructuredValue(Schema schema, @Nullable Object value, long besidePayload) {

    /**
     * Expands the payload if it is text and {@code expansion} is set, then wraps it in the table's envelope, if there is one.
     *
     * @param columns gives the values of the columns in the envelope
     * @throws NotExpressibleException if the payload is to be expanded and cannot be
     */
    static StructuredValue of(
            OutboxEvent event,
            @Nullable Object payload,
            String aggregateType,
            @Nullable JsonExpansion expansion,
            Function<Column, @Nullable Object> columns)
            throws NotExpressibleException {
        StructuredValue value = new StructuredValue(event.table().payload().schema(), payload, 0);
        if (expansion != null && payload instanceof String text) {
            JsonExpansion.Expanded expanded = expansion.expand(text);
            value = new StructuredValue(
                    expanded.schema(), expanded.value(), value.besidePayload + expanded.schemaBytes());
        }
        if (event.table().envelope().isPresent()) {
            Struct envelope =
                    event.table().envelope().get().wrap(value.schema, value.value, columns, event.row(), aggregateType);
            value = new StructuredValue(
                    envelope.schema(), envelope, value.besidePayload + PayloadEnvelope.sizeBesidePayload(envelope));
        }
        return value;
    }
}
