package io.outboxcdc.health.verdict;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.Backlog;
import io.outboxcdc.health.state.DebeziumServerAdvice;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.RelayFacts;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.StateFinding;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.kafka.GroupLag;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.table.HeldCount;
import io.outboxcdc.pipeline.postgres.table.ParkedMessages;
import io.outboxcdc.sql.internal.task.TaskCode;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import static io.outboxcdc.health.verdict.Health.DEGRADED;
import static io.outboxcdc.health.verdict.Health.FAILING;
import static io.outboxcdc.health.verdict.Health.HEALTHY;
import static io.outboxcdc.health.verdict.Health.NOT_MONITORED;
import static io.outboxcdc.health.verdict.Health.UNKNOWN;

/**
 * One stage on an event's way. A fault is attributed to the stage that causes it.
 *
 * @param brief the detail without errors, advice and event ids, for a page that has those elsewhere
 */
public record Stage(
        String name,
        Health health,
        String detail,
        @JsonIgnore String brief) {

    private static final int RELAY_LATE_SECONDS = 60;
    private static final int CONSUMER_STALLED_SECONDS = 300;
    private static final Map<TaskCode, String> TOPIC_FAILURES = Map.of(
            TaskCode.TOPIC_MISSING, "a topic does not exist",
            TaskCode.TOPIC_STALLED, "a topic acknowledges no writes",
            TaskCode.RECORD_REFUSED, "a topic refuses a record",
            TaskCode.RECORD_TOO_LARGE_FOR_KAFKA, "a record exceeds its topic's size limit");

    public Stage(String name, Health health, String detail) {
        this(name, health, detail, detail);
    }

    public static Stage database(Reading<ServerFacts> server) {
        return server.value()
                .map(facts -> facts.wal().cleanup().checkpointBlocked()
                        ? new Stage("Database", FAILING, "checkpoints are blocked")
                        : new Stage(
                                "Database",
                                HEALTHY,
                                "PostgreSQL " + facts.majorVersion() + (facts.inRecovery() ? ", a standby" : "")))
                .orElseGet(() -> new Stage("Database", UNKNOWN, server.reason().orElse(""), "cannot be read"));
    }

    /** The slot's stage. It is unknown until the slot has caught up once, because a stalled connector looks healthy at first. */
    static Stage slot(SlotStatus status) {
        return status.finding().state() == SlotState.OK
                        && status.measures().lag().atLeast()
                ? new Stage(
                        "Slot",
                        UNKNOWN,
                        "has not been seen to catch up"
                                + status.observation()
                                        .waitReason()
                                        .map(reason -> ": " + reason)
                                        .orElse(""))
                : slot(status.finding());
    }

    public static Stage slot(StateFinding finding) {
        Health health = switch (finding.state().impact()) {
            case NONE -> HEALTHY;
            case UNKNOWN -> UNKNOWN;
            case BEHIND, STALLED -> DEGRADED;
            case AT_RISK, SKIPS_EVENTS -> FAILING;
        };
        return new Stage("Slot", health, finding.state().name());
    }

    public static Stage connector(Observation sample, SlotState slot) {
        boolean stalled = slot.impact() == SlotState.Impact.STALLED;
        Optional<ConnectorFacts> facts = sample.connectorFacts();
        if (facts.isEmpty()) {
            Optional<String> unreachable = sample.connectFailure();
            if (!sample.connector().isWatched()) {
                return stalled
                        ? new Stage("Connector", FAILING, "not delivering")
                        : new Stage(
                                "Connector",
                                NOT_MONITORED,
                                sample.usesDebeziumServer()
                                        ? "Debezium Server, observed through its slot"
                                        : "needs a Connect URL and the slot's connector");
            }
            return new Stage(
                    "Connector",
                    unreachable.isPresent() && !stalled ? UNKNOWN : FAILING,
                    unreachable.orElse("does not exist"),
                    sample.misdirection(Misdirection.Kind.CONNECTOR).isPresent()
                            ? "reads another database"
                            : unreachable.isPresent() ? "Kafka Connect cannot be read" : "does not exist");
        }
        ConnectorFacts connector = facts.get();
        ReportedState state = connector.reported();
        if (!state.isRunning() && state.taskRuns() && !stalled) {
            return new Stage("Connector", DEGRADED, state.connector() + ", although its task runs");
        }
        if (!state.isRunning()) {
            return connector
                    .firstFailure()
                    .map(failure -> new Stage(
                            "Connector",
                            FAILING,
                            "task FAILED: " + failure.cause(),
                            "task FAILED"
                                    + failure.code().map(code -> ": " + code).orElse("")))
                    .orElse(new Stage(
                            "Connector",
                            FAILING,
                            state.connector() == RunState.RUNNING
                                    ? "no running task"
                                    : state.connector().name()));
        }
        if (!stalled && lacksRouter(sample, connector.pipeline())) {
            return new Stage(
                    "Connector",
                    DEGRADED,
                    "RUNNING, but [transforms] has no router, so no event reaches its topic. Add OutboxRouter,"
                            + " then replay those events: docs/how-to/find-and-repair-events.md#replay-events");
        }
        if (!stalled && sample.recovery().isPresent()) {
            return new Stage(
                    "Connector", HEALTHY, "RUNNING; " + sample.recovery().get().describe());
        }
        if (!stalled && sample.isSlotReleased()) {
            return new Stage("Connector", DEGRADED, "RUNNING, but its queue is full");
        }
        if (!stalled && connector.lacksHeartbeats() && sample.isQuiet()) {
            return new Stage("Connector", NOT_MONITORED, "RUNNING, without heartbeats");
        }
        if (stalled) {
            return new Stage(
                    "Connector",
                    sample.isStalledByKafka() ? DEGRADED : FAILING,
                    "RUNNING but not delivering"
                            + sample.waitReason().map(reason -> ": " + reason).orElse(""));
        }
        if (connector.offset().value().filter(Optional::isEmpty).isPresent() && !connector.lacksHeartbeats()) {
            // The task may be waiting while another client advances the slot.
            return new Stage(
                    "Connector",
                    UNKNOWN,
                    "RUNNING, but has stored no offset"
                            + sample.slot()
                                    .map(found -> "; the slot's client is "
                                            + found.slot().client())
                                    .orElse(""));
        }
        return new Stage("Connector", HEALTHY, "RUNNING");
    }

    /** Whether a connector that is meant for an outbox has no transform. An unknown transform may be a router. */
    private static boolean lacksRouter(Observation sample, Pipeline pipeline) {
        boolean installed = sample.server().value().stream()
                .anyMatch(server ->
                        server.registered().containsKey(sample.expected().slot()));
        return sample.expected().servesOutbox()
                && !sample.expected().accepted().contains("transforms")
                && pipeline.settings().text("connector.class").isPresent()
                && pipeline.settings().list("transforms").isEmpty()
                && !pipeline.settings().isReference("transforms")
                && (installed || pipeline.usesOutboxConnector());
    }

    public static Stage relay(Reading<RelayFacts> reading) {
        return reading.value()
                .map(relay -> new Stage(
                        "Relay",
                        relay.instances() == 0 || !relay.lostTopics().isEmpty()
                                ? FAILING
                                : relay.oldestSeconds() > RELAY_LATE_SECONDS ? DEGRADED : HEALTHY,
                        relay.describe()))
                .orElseGet(() -> new Stage("Relay", UNKNOWN, reading.reason().orElse("")));
    }

    /** The stage of the topics. {@code deadLetters} counts the unresolved dead letters, and is empty if Kafka is not configured. */
    public static Stage topics(Observation sample, Optional<Reading<Long>> deadLetters) {
        if (sample.usesDebeziumServer()) {
            Stage stage = counted("Topics", deadLetters.orElse(Backlog.NOT_COUNTED), "unresolved dead letter");
            return stage.health == DEGRADED
                    ? new Stage(stage.name, DEGRADED, stage.detail + ". " + DebeziumServerAdvice.REDRIVE)
                    : stage;
        }
        return sample.misdirection(Misdirection.Kind.KAFKA)
                .map(wrong -> new Stage("Topics", UNKNOWN, wrong.summary(), "not the pipeline's Kafka"))
                .or(() -> sample.kafkaFailure()
                        .map(reason -> new Stage(
                                "Topics",
                                sample.isStalledByKafka() ? FAILING : UNKNOWN,
                                reason,
                                "Kafka cannot be read")))
                .or(() -> topicFailure(sample).map(reason -> new Stage("Topics", FAILING, reason)))
                .or(() -> deadLetters
                        .map(count -> counted("Topics", count, "unresolved dead letter"))
                        .map(stage -> !sample.connector().isWatched() && stage.health == HEALTHY
                                ? new Stage(stage.name, HEALTHY, stage.detail + " in the default topic")
                                : stage))
                .orElse(new Stage("Topics", NOT_MONITORED, "no Kafka brokers"));
    }

    private static Optional<String> topicFailure(Observation sample) {
        return sample.connectorFacts()
                .flatMap(ConnectorFacts::firstFailure)
                .flatMap(TaskFailure::code)
                .map(TOPIC_FAILURES::get);
    }

    public static Stage consumers(Reading<Long> parked, List<GroupLag> lags) {
        Stage inbox = counted("Consumers", parked, "parked inbox message");
        String lag = Words.count(lags.stream().mapToLong(GroupLag::records).sum(), "record");
        if (lags.isEmpty() && inbox.health == HEALTHY) {
            // The absence of parked messages does not prove that a consumer exists.
            return new Stage(inbox.name, NOT_MONITORED, inbox.detail + "; no group observed");
        }
        Optional<GroupLag> stalled = lags.stream()
                .filter(each -> each.stalledSeconds() > CONSUMER_STALLED_SECONDS)
                .findFirst();
        if (stalled.isPresent()) {
            return new Stage(
                    inbox.name, DEGRADED, inbox.detail + "; " + stalled.get().describe());
        }
        return lags.isEmpty()
                ? inbox
                : new Stage(
                        inbox.name,
                        inbox.health,
                        inbox.detail + "; lag " + (lags.stream().allMatch(GroupLag::exact) ? "" : "up to ") + lag);
    }

    /** Adds the unresolved dead letters, if there are any. */
    Stage withLetters(Optional<Reading<Long>> letters) {
        return letters.flatMap(Reading::value)
                .filter(count -> count > 0)
                .map(count -> "; " + Words.count(count, "unresolved dead letter"))
                .map(text -> new Stage(name, Health.worst(Stream.of(health, DEGRADED)), detail + text, brief + text))
                .orElse(this);
    }

    /** Adds the longest wait of an inbox message, if it is overdue. */
    Stage withInboxWait(Duration wait) {
        return wait.compareTo(ParkedMessages.OVERDUE_AFTER) > 0
                ? new Stage(name, DEGRADED, detail + "; an inbox message has waited for " + Words.duration(wait))
                : this;
    }

    /** Adds the held aggregates, unless there are none or the stage already says why nothing could be counted. */
    Stage withHeld(Reading<HeldCount> held) {
        if (held.value().map(HeldCount.NONE::equals).orElse(health == UNKNOWN || health == FAILING)) {
            return this;
        }
        Health own = held.value().isPresent() ? DEGRADED : UNKNOWN;
        String text = held.value()
                .map(HeldCount::describe)
                .orElse("held aggregates: " + held.reason().orElse(""));
        return new Stage(name, Health.worst(Stream.of(health, own)), detail + "; " + text, brief + "; " + text);
    }

    private static Stage counted(String name, Reading<Long> count, String noun) {
        return count.value()
                .map(number -> new Stage(name, number == 0 ? HEALTHY : DEGRADED, Words.count(number, noun)))
                .orElseGet(() ->
                        new Stage(name, UNKNOWN, noun + "s: " + count.reason().orElse("")));
    }
}
