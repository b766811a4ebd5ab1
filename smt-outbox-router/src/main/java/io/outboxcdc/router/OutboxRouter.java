package io.outboxcdc.router;

import io.debezium.config.Field;
import io.debezium.transforms.outbox.EventRouter;
import io.outboxcdc.router.internal.StopTaskError;
import io.outboxcdc.router.internal.connector.task.StockTaskLink;
import io.outboxcdc.router.internal.link.RejectedException;
import io.outboxcdc.router.internal.link.Routed;
import io.outboxcdc.router.internal.link.TaskLink;
import io.outboxcdc.router.internal.link.TaskThread;
import io.outboxcdc.router.internal.metrics.FallbackMetrics;
import io.outboxcdc.router.internal.metrics.LocalCounts;
import io.outboxcdc.router.internal.metrics.RouterMetric;
import io.outboxcdc.router.internal.smt.config.Choice;
import io.outboxcdc.router.internal.smt.config.RouterOption;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.decode.Change;
import io.outboxcdc.router.internal.smt.decode.DropRule;
import io.outboxcdc.router.internal.smt.model.Masking;
import io.outboxcdc.router.internal.smt.route.DeadLetterRecord;
import io.outboxcdc.router.internal.smt.route.Router;
import io.outboxcdc.router.internal.smt.route.Verdict;
import io.outboxcdc.router.internal.smt.route.WholeCopyRule;
import io.outboxcdc.router.internal.smt.validate.SettingsReader;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.metrics.Monitorable;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Clock;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Routes each row inserted into a PostgreSQL outbox table to the topic of its aggregate type, keyed by the aggregate
 * id. An invalid row goes to a dead-letter topic with the reason, and the later events of its aggregate wait. Other records pass through unchanged.
 *
 * <p>Accepts the options and defaults of Debezium's
 * <a href="https://debezium.io/documentation/reference/stable/transformations/outbox-event-router.html">outbox event
 * router</a>, and produces the same record for every row that it routes correctly.
 *
 * <p>The input record is never modified, because Connect applies transforms again after a retriable send failure.
 * Thread-safe once configured.
 *
 * @param <R> the record type
 */
public final class OutboxRouter<R extends ConnectRecord<R>> extends EventRouter<R> implements Monitorable {

    private static final Logger LOG = LoggerFactory.getLogger(OutboxRouter.class);

    private final Clock clock;
    private final LocalCounts counts;
    private @Nullable Map<String, ?> configured;
    private volatile @Nullable Binding binding;

    /** A configured router in its task. */
    private record Binding(Settings settings, Router router, TaskLink task) {

        boolean lacksDefaultHolds() {
            return settings.holdsByDefault() && task.lackedForHolds().isPresent();
        }
    }

    /** Called by Kafka Connect. */
    public OutboxRouter() {
        this(Clock.systemUTC(), new LocalCounts());
    }

    OutboxRouter(Clock clock, LocalCounts counts) {
        this.clock = clock;
        this.counts = counts;
    }

    @Override
    public ConfigDef config() {
        return SettingsReader.configDef();
    }

    /** @throws ConfigException if any option is unknown or invalid; the message lists every problem */
    @Override
    public synchronized void configure(Map<String, ?> options) {
        SettingsReader.read(options);
        configured = new HashMap<>(options);
        binding = null;
        FallbackMetrics.register(counts);
    }

    /** Registers the router's metrics. Workers that support plugin metrics call it after {@link #configure(Map)}. */
    @Override
    public void withPluginMetrics(PluginMetrics metrics) {
        RouterMetric.show(counts, metrics);
    }

    /**
     * @return the event or dead letter, the same record if it is not from an outbox, or null to drop it
     * @throws DataException         if the table cannot be read as an outbox, or if a row is invalid and {@code
     *                               on.invalid.event} is {@code fail}
     * @throws ConnectException      if no whole copy of an event would remain, or if a row is invalid and the task cannot
     *                               hold its aggregate, unless {@code on.invalid.event} is set
     * @throws IllegalStateException if a row was updated and {@code table.op.invalid.behavior} is {@code fatal}
     */
    @Override
    public @Nullable R apply(R record) {
        Binding known = binding;
        Binding bound = known == null ? bind() : known;
        try {
            return route(record, bound);
        } catch (RequestedFailure e) {
            throw e.failure;
        } catch (RuntimeException e) {
            // With errors.tolerance=all, Connect would skip the record, and its event would be lost.
            if (bound.task.maySkip(record)) {
                StopTaskError.throwIfCalledByConnect(e);
            }
            throw e;
        }
    }

    /** Finds the task at the first record, because Connect configures transforms before it starts their task. */
    private synchronized Binding bind() {
        if (configured == null) {
            throw new IllegalStateException("OutboxRouter has not been configured; call configure before apply.");
        }
        if (binding == null) {
            TaskLink task = TaskThread.link().orElseGet(StockTaskLink::new);
            Map<String, Object> options = new HashMap<>(configured);
            task.routerDefaults().forEach(options::putIfAbsent);
            Settings settings = SettingsReader.read(options);
            if (settings.broker() == Choice.Broker.KAFKA) {
                TracingAgent.warnIfItReplacesTraces();
            }
            binding = new Binding(settings, new Router(settings, clock, task, task.topics()), task);
        }
        return binding;
    }

    @SuppressWarnings("unchecked") // the task passes only records of this type, and newRecord keeps it
    private @Nullable R route(R record, Binding bound) {
        Routed routed = bound.task.route(record, change -> prepare((R) change, bound));
        if (routed.verdict() instanceof Verdict.Publish event) {
            counts.published(event);
        } else if (routed.verdict() instanceof Verdict.DeadLetter letter) {
            counts.deadLetter(letter.reason());
        } else if (routed.verdict() instanceof Verdict.Drop dropped) {
            drop(dropped.change(), bound.settings);
        }
        return (R) routed.output();
    }

    /** Stores and counts nothing, because the task may call it for a record that Connect has not reached. */
    private Routed prepare(R record, Binding bound) {
        Verdict verdict = bound.settings.onInvalidEvent() == Choice.OnInvalidEvent.HOLD && !bound.lacksDefaultHolds()
                ? bound.task.decideWithHolds(record, bound.router)
                : bound.router.decide(record);
        if (verdict instanceof Verdict.Publish event) {
            return publish(record, event, bound);
        }
        if (verdict instanceof Verdict.DeadLetter letter) {
            return deadLetter(record, letter, bound);
        }
        return new Routed(verdict, verdict instanceof Verdict.PassThrough ? record : null);
    }

    private Routed publish(R record, Verdict.Publish verdict, Binding bound) {
        try {
            boolean expanded = bound.settings.expansion().isPresent();
            return new Routed(verdict, bound.task.publish(verdict.replace(record), expanded));
        } catch (RejectedException e) {
            return deadLetter(
                    record, new Verdict.DeadLetter(verdict.event(), e.reason, Optional.empty(), e.why), bound);
        }
    }

    private Routed deadLetter(R record, Verdict.DeadLetter verdict, Binding bound) {
        if (bound.settings.onInvalidEvent() == Choice.OnInvalidEvent.FAIL) {
            throw new RequestedFailure(new DataException(
                    DeadLetterRecord.message(verdict) + " To send such rows to a dead-letter topic instead, set "
                            + RouterOption.ON_INVALID.key + " to " + Choice.OnInvalidEvent.DEAD_LETTER.text() + "."));
        }
        // Any role can write a logical message, so an invalid one must not stop the task.
        if (bound.lacksDefaultHolds() && !verdict.event().isMessage()) {
            // This is no RequestedFailure, because errors.tolerance=all would then skip the row.
            throw new ConnectException(TaskCode.EVENT_INVALID.message(DeadLetterRecord.message(verdict)
                    + " The task stops, so that no event overtakes this one. To let them overtake its dead letter, set"
                    + " the router's " + RouterOption.ON_INVALID.key + " to " + Choice.OnInvalidEvent.DEAD_LETTER.text()
                    + ". To hold only its aggregate, the task needs "
                    + bound.task.lackedForHolds().orElseThrow()));
        }
        Masking masking = bound.settings.unmaskedLetters() ? Masking.NONE : bound.task.masking(record);
        Map<String, ?> offset = record instanceof SourceRecord source ? source.sourceOffset() : null;
        DeadLetterRecord letter = bound.router.deadLetter(verdict, masking, offset == null ? Map.of() : offset);
        // Only now is the topic known, since a later transform can rename it.
        R sent = bound.task.publishDeadLetter(letter.replace(record));
        Optional<String> expiring = Optional.of(sent.topic()).filter(topic -> !bound.task.keepsLetters(topic));
        return new Routed(verdict, sent, Optional.of(new WholeCopyRule(bound.settings, verdict, letter, expiring)));
    }

    private void drop(Change.OfOutbox change, Settings settings) {
        counts.dropped(change.rule());
        if (change.rule() != DropRule.UPDATE) {
            return;
        }
        String id = change.eventId().orElse("(unknown)");
        switch (settings.onUpdate()) {
            case WARN -> LOG.warn("Outbox row {} was updated; the update is dropped", id);
            case ERROR -> LOG.error("Outbox row {} was updated; the update is dropped", id);
            case FATAL ->
                throw new RequestedFailure(new IllegalStateException("Outbox row " + id
                        + " was updated, but only inserts are published. Insert a new row instead, or set "
                        + RouterOption.ON_UPDATE.key + " to " + Choice.OnUpdate.WARN.text() + "."));
        }
    }

    @Override
    public void close() {
        FallbackMetrics.unregister(counts);
        Binding bound = binding;
        if (bound != null) {
            bound.task.routerClosed();
        }
    }

    @Override
    public String version() {
        return RouterVersion.VALUE;
    }

    /** Describes the options for Debezium's documentation tools. */
    @Override
    public Field.Set getConfigFields() {
        return Field.setOf(Arrays.stream(RouterOption.values())
                .map(option -> Field.create(option.key, option.title, option.doc)
                        .withType(option.kind.type())
                        .withImportance(option.importance)
                        .withDefault(defaultText(option)))
                .toList());
    }

    private static @Nullable String defaultText(RouterOption option) {
        Object value = option.kind.defaultValue();
        return value == null ? null : value.toString();
    }
}
