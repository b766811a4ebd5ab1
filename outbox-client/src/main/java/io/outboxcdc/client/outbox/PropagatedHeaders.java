package io.outboxcdc.client.outbox;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Adds the current trace's headers to a row. A remote caller controls their values, so a header that would make the write
 * fail is dropped.
 */
final class PropagatedHeaders {

    private static final Logger LOG = System.getLogger("io.outboxcdc.client.outbox");
    private static final String TRACEPARENT = "traceparent";

    private final TraceContext trace;
    private final int maxRecordBytes;
    private final AtomicBoolean warned = new AtomicBoolean();

    PropagatedHeaders(TraceContext trace, int maxRecordBytes) {
        this.trace = trace;
        this.maxRecordBytes = maxRecordBytes;
    }

    /**
     * If the row has its own {@code traceparent}, nothing is added, so that two traces never mix.
     *
     * @param encodable whether the database's encoding has all characters of a text
     */
    OutboxRow addTo(OutboxRow row, Predicate<String> encodable) {
        if (row.headers().keySet().stream().anyMatch(TRACEPARENT::equalsIgnoreCase)) {
            return row;
        }
        Map<String, String> added = new LinkedHashMap<>();
        trace.headers().forEach((name, value) -> {
            if (EventChecks.header(name, value).isEmpty() && encodable.test(name) && encodable.test(value)) {
                added.put(name, value);
            } else {
                dropped("its name is reserved, or the database cannot store its text");
            }
        });
        while (!added.isEmpty()) {
            Map<String, Object> all = new LinkedHashMap<>(added);
            all.putAll(row.headers());
            OutboxRow traced = row.withHeaders(all);
            if (traced.fitsTableLimit(maxRecordBytes)) {
                return traced;
            }
            added.remove(leastValuable(added));
            dropped("the event could exceed the record limit with it");
        }
        return row;
    }

    /** The longest header, but {@code traceparent} only as the last. */
    private static String leastValuable(Map<String, String> headers) {
        Comparator<Map.Entry<String, String>> bySize =
                Comparator.comparingInt(header -> header.getKey().equalsIgnoreCase(TRACEPARENT)
                        ? -1
                        : header.getValue().length());
        return Collections.max(headers.entrySet(), bySize).getKey();
    }

    /** Warns only once, so that a caller cannot flood the log. */
    private void dropped(String reason) {
        LOG.log(
                warned.getAndSet(true) ? Level.DEBUG : Level.WARNING,
                "An event is written without one of its trace headers, because " + reason
                        + ". Further cases are logged at DEBUG.");
    }
}
