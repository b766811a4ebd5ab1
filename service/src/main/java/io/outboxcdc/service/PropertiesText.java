package io.outboxcdc.service;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Properties;
import java.util.Set;

/**
 * The entries of a properties file, in its order.
 *
 * @param duplicateKeys the keys that are set more than once, of which the JDK would silently keep the last
 */
public record PropertiesText(Map<String, String> entries, Set<String> duplicateKeys) {

    /** Throws {@link IllegalArgumentException} for a malformed Unicode escape, without quoting it. */
    public static PropertiesText parse(String text) {
        PropertiesText parsed = new PropertiesText(new LinkedHashMap<>(), new LinkedHashSet<>());
        Properties reader = new Properties() {
            private static final long serialVersionUID = 1;

            @Override
            public synchronized @Nullable Object put(Object key, Object value) {
                if (parsed.entries.put(key.toString(), value.toString()) != null) {
                    parsed.duplicateKeys.add(key.toString());
                }
                return null;
            }
        };
        try {
            reader.load(new StringReader(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return parsed;
    }
}
