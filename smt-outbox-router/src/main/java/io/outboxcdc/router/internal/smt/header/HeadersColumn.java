package io.outboxcdc.router.internal.smt.header;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;

/** Reads the headers column, which is JSON or an hstore. */
public final class HeadersColumn {

    private HeadersColumn() {}

    /**
     * Reads the headers of one row.
     *
     * @param value JSON text, an hstore, or null for SQL NULL
     */
    public static HeadersJson.Result read(@Nullable Object value) {
        if (value == null) {
            return HeadersJson.NO_MEMBERS;
        }
        if (value instanceof Map<?, ?> hstore) {
            Map<String, String> members = new LinkedHashMap<>();
            hstore.forEach((name, text) -> {
                if (text != null) {
                    members.put(String.valueOf(name), String.valueOf(text));
                }
            });
            return HeadersJson.Members.of(members);
        }
        return HeadersJson.read((String) value);
    }
}
