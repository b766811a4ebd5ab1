package io.outboxcdc.sql.internal.task;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;

/** A digest of the connector settings that decide whether, where and how often a row is published. */
public final class RoutingDigest {

    private static final Pattern ROUTING = Pattern.compile(
            "(transforms|predicates)(\\..*)?|.*clude\\.list|skipped\\.operations|header\\.converter.*|exactly\\.once\\.support");

    /**
     * The settings that the digest omits: secrets, and router options that only shape a record. They are omitted because the
     * audit does not report absent events as lost around a change of the digest.
     */
    private static final Pattern IGNORED =
            Pattern.compile("transforms\\.[^.]+\\.(max\\.record\\.bytes|topic\\.partitions|dead\\.letter\\.unmasked"
                    + "|(hold|tracing|table\\.fields?\\.additional|table\\.json|table\\.expand)\\..*)"
                    + "|.*(password|secret|token|credentials|user\\.info|jaas\\.config|\\.key)");

    private RoutingDigest() {}

    public static UUID of(Map<String, String> connector) {
        Map<String, String> settings = new TreeMap<>(connector);
        settings.keySet().removeIf(ROUTING.asMatchPredicate().negate().or(IGNORED.asMatchPredicate()));
        return UUID.nameUUIDFromBytes(settings.toString().getBytes(StandardCharsets.UTF_8));
    }
}
