package io.outboxcdc.router.internal.smt.header;

import io.outboxcdc.router.internal.smt.config.Choice;
import io.outboxcdc.router.internal.smt.model.HeaderNames;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Headers;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The result of copying a row's headers from its headers column and the stock router's tracing column.
 *
 * @param dropped the number omitted because their names are empty, reserved or already set
 * @param invalidTrace whether all or part of the trace was omitted
 */
public record RowHeaders(int dropped, boolean invalidTrace) {

    private static final RowHeaders ALL_SET = new RowHeaders(0, false);

    /**
     * Appends the row's headers to the existing ones.
     *
     * @param members the headers column's members, with unique names
     * @param spanContext the text of the tracing column
     * @param taken the lower-case names of headers that the row may not set
     */
    public static RowHeaders set(
            Headers headers,
            List<EventHeader> members,
            @Nullable String spanContext,
            Choice.SpanFormat format,
            Set<String> taken) {
        String parent = null;
        String state = null;
        String baggage = null;
        int dropped = 0;
        for (EventHeader member : members) {
            String name = member.name();
            if (name.isEmpty() || HeaderNames.isReserved(name) || isTaken(name, taken)) {
                dropped++;
                continue;
            }
            switch (HeaderNames.traceName(name)) {
                case HeaderNames.TRACEPARENT -> parent = member.text();
                case HeaderNames.TRACESTATE -> state = member.text();
                case HeaderNames.BAGGAGE -> baggage = member.text();
                default -> headers.addString(name, member.text());
            }
        }
        if (parent == null && state == null && baggage == null && spanContext == null) {
            return dropped == 0 ? ALL_SET : new RowHeaders(dropped, false);
        }
        TraceContext trace = TraceContext.of(parent, state, baggage);
        boolean invalid = trace.invalid();
        if (spanContext != null) {
            TraceContext column = switch (format) {
                case PROPERTIES -> TraceContext.ofProperties(spanContext);
                case JSON -> TraceContext.ofJson(spanContext);
            };
            TraceContext parents = parent == null ? column : trace;
            invalid |= parents.invalid();
            trace = new TraceContext(
                    parents.parent(), parents.state(), baggage == null ? column.baggage() : trace.baggage(), invalid);
        }
        trace.addTo(headers, taken);
        return dropped == 0 && !invalid ? ALL_SET : new RowHeaders(dropped, invalid);
    }

    /** Only the trace headers of a row, for its dead letter. */
    public static Headers trace(
            @Nullable Object headersColumn, @Nullable String spanContext, Choice.SpanFormat format) {
        Headers headers = new ConnectHeaders();
        try {
            List<EventHeader> texts = HeadersJson.ofColumn(headersColumn) instanceof HeadersJson.Members members
                    ? members.texts().stream()
                            .filter(member -> HeaderNames.isTrace(member.name()))
                            .toList()
                    : List.of();
            set(headers, texts, spanContext, format, Set.of());
            return headers;
        } catch (RuntimeException | StackOverflowError e) {
            // The same error may be the reason for the dead letter, which must still be sent.
            return new ConnectHeaders();
        }
    }

    private static boolean isTaken(String name, Set<String> taken) {
        return !taken.isEmpty() && taken.contains(name.toLowerCase(Locale.ROOT));
    }
}
