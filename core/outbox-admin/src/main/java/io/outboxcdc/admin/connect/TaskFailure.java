package io.outboxcdc.admin.connect;

import io.outboxcdc.admin.internal.kafka.KafkaAcls;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.sql.internal.task.TaskCode;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Why a connector or task failed.
 *
 * @param cause the root cause, without secrets or row data
 * @param retriable whether a restart alone can help
 */
public record TaskFailure(String cause, boolean retriable) {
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
                    "PostgreSQL cannot send a row",
                    "was updated, but only inserts are published",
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
            Map.entry(
                    "is not permitted to log in|pg_hba.conf",
                    "Let the connector's role log in: check its LOGIN attribute and pg_hba.conf."),
            Map.entry(
                    "password authentication failed|role .* (does not exist|is not)",
                    "Correct database.user and database.password, or the password file or variable that they refer to;"
                            + " see docs/how-to/rotate-passwords.md."),
            Map.entry(
                    "(?i)publication .*(does not exist|disabled)",
                    "Correct publication.name. If the publication was dropped, follow docs/how-to/recover-a-slot.md#after-a-dropped-publication."),
            Map.entry(
                    "slot .* is active",
                    "Another client reads this slot. Stop it, or wait for wal_sender_timeout if it has died."
                            + " Only a second pipeline needs another slot.name."),
            Map.entry(
                    "no longer available on the server|can no longer|WAL segment .* has already been removed",
                    "The slot no longer has the WAL that the connector needs. See outboxctl slot --help."),
            Map.entry(
                    "UnknownHost|[Cc]onnection .*refused",
                    "Correct database.hostname and database.port; the worker must be able to reach them."),
            Map.entry(
                    "target replication factor",
                    "Start the stopped brokers, or lower topic.creation.*.replication.factor."),
            Map.entry("^ConfigException", "Correct the settings that it names."));

    /** Reads the {@code trace} of a status; empty if it is blank. */
    public static Optional<TaskFailure> of(String trace) {
        Optional<String> coded = TraceRedaction.coded(trace);
        if (coded.isPresent()) {
            return Optional.of(new TaskFailure(coded.get(), isPassing(coded.get())));
        }
        return causes(trace).stream()
                .reduce((outer, inner) -> inner)
                .map(cause -> new TaskFailure(
                        cause.contains(COLLISION) ? cause + COLLISION_FIX : cause, !isPermanent(trace)));
    }

    /** All exceptions of a trace, outermost first, without secrets or row data. */
    public static List<String> causes(String trace) {
        return TraceRedaction.causes(trace);
    }

    /** Like {@link #fix()}, and also names the ACLs that a refused connector needs. Connect does not reveal its group or topics. */
    public Optional<String> fix(String connector, Pipeline pipeline) {
        if (!cause.matches("(?is).*(authorization|not authorized).*")) {
            return fix();
        }
        return Optional.of(
                "Kafka refuses the connector's login, which is the workers' producer.sasl.jaas.config unless the connector overrides it. "
                        + KafkaAcls.grant(
                                pipeline.settings().under("producer.override.").raw(),
                                KafkaAcls.ofConnector(connector, pipeline, "WORKER_GROUP_ID", "WORKER_OFFSETS_TOPIC")));
    }

    /** Whether PostgreSQL or Kafka refused a login or a privilege, which an administrator can repair without changing the connector. */
    public boolean isAccessDenied() {
        return ACCESS_DENIED.matcher(cause).find();
    }

    /** What to do, if the cause is a known one. */
    public Optional<String> fix() {
        return FIXES.stream()
                .filter(fix -> Pattern.compile(fix.getKey()).matcher(cause).find())
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /**
     * Whether the message has the code of a transient failure. {@code STREAM_FAILED} can quote any SQL error, including a
     * permanent one such as a lost slot.
     */
    private static boolean isPassing(String message) {
        return TaskCode.of(message)
                .filter(code -> code.kind() == TaskCode.Kind.PASSING)
                .filter(code -> code != TaskCode.STREAM_FAILED || !isPermanent(message))
                .isPresent();
    }

    private static boolean isPermanent(String trace) {
        return PERMANENT.stream().anyMatch(pattern -> pattern.matcher(trace).find());
    }
}
