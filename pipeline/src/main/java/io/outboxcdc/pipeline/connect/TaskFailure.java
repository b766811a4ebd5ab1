package io.outboxcdc.pipeline.connect;

import io.outboxcdc.pipeline.kafka.KafkaAcls;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.internal.task.TaskCode;
import io.outboxcdc.sql.internal.task.TaskReason;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Why a connector or task failed. Callers decide by the code, the reason and the questions below, and only show the cause.
 *
 * @param cause the root cause, without secrets or row data
 * @param code empty unless the origin is {@code CODED}, and for the code of a newer plugin
 * @param reason empty if the failure needs none, or the plugin is of another release
 * @param retriable whether a restart alone can help
 */
public record TaskFailure(
        String cause, Origin origin, Optional<TaskCode> code, Optional<TaskReason> reason, boolean retriable) {

    public enum Origin {
        /** The task's message begins with a code. */
        CODED,
        /** The task or one of its parts refuses the connector's settings. */
        SETTINGS,
        /** The router refuses a row or a table. */
        ROUTER,
        /** Any other exception, usually of PostgreSQL, Kafka or Debezium. */
        UPSTREAM
    }

    private static final Set<TaskCode> QUOTE_SQL_ERROR = EnumSet.of(
            TaskCode.LOGIN_REFUSED,
            TaskCode.STREAM_FAILED,
            TaskCode.ROW_NOT_KEPT,
            TaskCode.LIST_UNREADABLE,
            TaskCode.HOLD_TABLES_UNUSABLE);

    /** A code that is missing here has its message hidden from those who may not see event ids. */
    private static final Set<TaskCode> NAME_NO_EVENT = EnumSet.of(
            TaskCode.SLOT_MISSING,
            TaskCode.SLOT_LOST,
            TaskCode.OFFSET_GAP,
            TaskCode.LIST_UNREADABLE,
            TaskCode.OFFSET_OF_ANOTHER_SERVER,
            TaskCode.SHARD_CUTOVER_GAP,
            TaskCode.SHARD_CUTOVER_PENDING,
            TaskCode.CONTINUITY_UNCHECKED,
            TaskCode.DELIVERY_GUARD_UNAVAILABLE,
            TaskCode.REQUESTS_IN_FLIGHT,
            TaskCode.SNAPSHOT_UNORDERED,
            TaskCode.KAFKA_20734,
            TaskCode.HOLD_UNSUPPORTED,
            TaskCode.HOLD_TABLES_MISSING,
            TaskCode.HOLD_TABLES_UNUSABLE,
            TaskCode.HOLDS_REMAIN,
            TaskCode.HOLD_LIMIT,
            TaskCode.PLUGIN_CHANGED,
            TaskCode.OUT_OF_MEMORY,
            TaskCode.ROW_UNREADABLE,
            TaskCode.TOPIC_MISSING,
            TaskCode.TOPIC_STALLED,
            TaskCode.STREAM_FAILED,
            TaskCode.LOGIN_REFUSED,
            TaskCode.SLOT_IN_USE,
            TaskCode.SERVER_READ_ONLY,
            TaskCode.SERVER_CHANGED);

    /** Reads the {@code trace} of a status; empty if it is blank. The outermost exception with a code counts, or else the root. */
    public static Optional<TaskFailure> of(String trace) {
        List<Thrown> chain = Thrown.allOf(trace);
        for (Thrown thrown : chain) {
            Optional<String> message = TraceRedaction.coded(thrown);
            if (message.isPresent()) {
                return Optional.of(coded(message.get(), reason(thrown)));
            }
        }
        return chain.isEmpty() ? Optional.empty() : Optional.of(uncoded(trace, chain.getLast()));
    }

    /** All exceptions of a trace, outermost first, without secrets or row data. */
    public static List<String> causes(String trace) {
        return TraceRedaction.causes(trace);
    }

    public boolean has(TaskCode expected) {
        return code.equals(Optional.of(expected));
    }

    /** Whether Kafka may lack records that it acknowledged. Only a known code and reason rule that out. */
    public boolean mayReportKafkaLoss() {
        if (!has(TaskCode.OFFSET_GAP)) {
            return origin == Origin.CODED && code.isEmpty();
        }
        return reason.map(known -> switch (known) {
                    case SLOT_MISMATCH, STATE_MISMATCH, PUBLICATION_MISSING -> false;
                    case KAFKA_LOST, OTHER_KAFKA_CLUSTER -> true;
                })
                .orElse(true);
    }

    /** Whether the cause may have an event's id. */
    public boolean mayNameEvent() {
        return switch (origin) {
            case CODED -> code.filter(NAME_NO_EVENT::contains).isEmpty();
            case SETTINGS -> false;
            case ROUTER -> true;
            case UPSTREAM -> UpstreamErrors.mayNameEvent(cause);
        };
    }

    /** Whether PostgreSQL or Kafka refused a login or a privilege, which an administrator can repair without changing the connector. */
    public boolean isAccessDenied() {
        return has(TaskCode.LOGIN_REFUSED) || UpstreamErrors.isAccessDenied(upstreamText());
    }

    public boolean isPasswordRejected() {
        return UpstreamErrors.rejectsPassword(upstreamText());
    }

    /** What to do, if the cause is a known one. */
    public Optional<String> fix() {
        if (reason.equals(Optional.of(TaskReason.PUBLICATION_MISSING))) {
            return Optional.of(UpstreamErrors.PUBLICATION_FIX);
        }
        if (origin == Origin.SETTINGS) {
            return Optional.of(UpstreamErrors.SETTINGS_FIX);
        }
        return has(TaskCode.SLOT_IN_USE)
                ? Optional.of(UpstreamErrors.SLOT_IN_USE_FIX)
                : UpstreamErrors.fix(upstreamText());
    }

    /** Like {@link #fix()}, and also names the ACLs that a refused connector needs. Connect does not reveal its group or topics. */
    public Optional<String> fix(String connector, Pipeline pipeline) {
        if (!UpstreamErrors.lacksAcl(upstreamText())) {
            return fix();
        }
        return Optional.of(
                "Kafka refuses the connector's login, which is the workers' producer.sasl.jaas.config unless the connector overrides it. "
                        + KafkaAcls.grant(
                                pipeline.settings().under("producer.override.").raw(),
                                KafkaAcls.ofConnector(connector, pipeline, "WORKER_GROUP_ID", "WORKER_OFFSETS_TOPIC")));
    }

    /** The cause, if it is or quotes the error of another program; otherwise empty text. */
    private String upstreamText() {
        return origin == Origin.UPSTREAM
                        || code.filter(QUOTE_SQL_ERROR::contains).isPresent()
                ? cause
                : "";
    }

    /** {@code STREAM_FAILED} can quote any SQL error, including a permanent one such as a lost slot. */
    private static TaskFailure coded(String message, Optional<TaskReason> reason) {
        Optional<TaskCode> code = TaskCode.of(message);
        boolean passing = code.filter(known -> known.kind() == TaskCode.Kind.PASSING)
                .filter(known -> known != TaskCode.STREAM_FAILED || !UpstreamErrors.isPermanent(message))
                .isPresent();
        return new TaskFailure(message, Origin.CODED, code, reason, passing);
    }

    private static TaskFailure uncoded(String trace, Thrown root) {
        List<String> causes = causes(trace);
        String cause = causes.getLast();
        boolean permanent = UpstreamErrors.isPermanent(trace);
        if (root.isRouterRefusal()) {
            return new TaskFailure(cause, Origin.ROUTER, Optional.empty(), reason(root), false);
        }
        if (root.isConfigException() && permanent) {
            return new TaskFailure(cause, Origin.SETTINGS, Optional.empty(), reason(root), false);
        }
        return new TaskFailure(
                UpstreamErrors.explained(cause), Origin.UPSTREAM, Optional.empty(), Optional.empty(), !permanent);
    }

    private static Optional<TaskReason> reason(Thrown thrown) {
        return thrown.details().stream()
                .flatMap(line -> TaskReason.of(line).stream())
                .findFirst();
    }
}
