package io.outboxcdc.pipeline.connect;

import io.outboxcdc.pipeline.postgres.LoginFailure;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes the errors of PostgreSQL, Kafka and Debezium by their texts. Never add a sentence of the plugin here. */
final class UpstreamErrors {

    static final String PUBLICATION_FIX =
            "Correct publication.name. If the publication was dropped, follow docs/how-to/recover-and-fail-over.md#after-a-dropped-publication.";
    static final String SLOT_IN_USE_FIX =
            "Another client reads this slot. Stop it, or wait for wal_sender_timeout if it has died."
                    + " Only a second pipeline needs another slot.name.";
    static final String SETTINGS_FIX = "Correct the settings that it names.";

    /** Kafka rejects topics whose names differ only in '.' and '_'. */
    private static final String COLLISION = "collides with existing topic";

    private static final String COLLISION_FIX = ". All later events are blocked: list the allowed aggregate types in"
            + " transforms.outbox.route.topic.allow.list and redeploy the connector";

    private static final Pattern ACCESS_DENIED = Pattern.compile(
            "SaslAuthenticationException|AuthorizationException"
                    + "|password authentication failed|SQLSTATE\\(?:? ?28|no pg_hba.conf entry|role .* does not exist|is not permitted to log in");

    private static final List<Pattern> PERMANENT = Stream.of(
                    "RecordTooLargeException",
                    COLLISION,
                    "SerializationException",
                    "SchemaBuilderException",
                    "org\\.apache\\.kafka\\.connect\\.errors\\.DataException",
                    // An unresolved name may be a DNS outage.
                    "ConfigException(?!: No resolvable bootstrap urls)",
                    ACCESS_DENIED.pattern(),
                    "no longer available on the server",
                    "WAL segment .* has already been removed",
                    "publication .* does not exist",
                    "replication slot .* does not exist",
                    "can no longer (?:get changes|access replication slot)",
                    "This connector was configured to (?:stop|fail)")
            .map(pattern -> Pattern.compile(pattern, Pattern.CASE_INSENSITIVE))
            .toList();

    /** The fixes, by a pattern of the cause. The first match wins. */
    private static final List<Map.Entry<String, String>> FIXES = List.of(
            Map.entry("(?i)publication .*(does not exist|disabled)", PUBLICATION_FIX),
            Map.entry("slot .* is active", SLOT_IN_USE_FIX),
            Map.entry(
                    "no longer available on the server|can no longer|WAL segment .* has already been removed",
                    "The slot no longer has the WAL that the connector needs. See outboxctl slot --help."),
            Map.entry(
                    "target replication factor",
                    "Start the stopped brokers, or lower topic.creation.*.replication.factor."),
            Map.entry("^ConfigException", SETTINGS_FIX));

    private static final Pattern NAMES_EVENT = Pattern.compile("(?i)\\b(event|row|id)\\b");

    private UpstreamErrors() {}

    static boolean isPermanent(String text) {
        return PERMANENT.stream().anyMatch(pattern -> pattern.matcher(text).find());
    }

    static boolean isAccessDenied(String text) {
        return ACCESS_DENIED.matcher(text).find();
    }

    static boolean lacksAcl(String text) {
        return text.matches("(?is).*(authorization|not authorized).*");
    }

    static boolean rejectsPassword(String text) {
        return text.contains("password authentication failed");
    }

    static boolean mayNameEvent(String text) {
        return NAMES_EVENT.matcher(text).find();
    }

    static Optional<String> fix(String text) {
        return LoginFailure.quotedIn(text)
                .map(LoginFailure::connectorAdvice)
                .or(() -> FIXES.stream()
                        .filter(fix ->
                                Pattern.compile(fix.getKey()).matcher(text).find())
                        .map(Map.Entry::getValue)
                        .findFirst());
    }

    /** Adds the fix to a topic collision, which blocks every later event. */
    static String explained(String cause) {
        return cause.contains(COLLISION) ? cause + COLLISION_FIX : cause;
    }
}
