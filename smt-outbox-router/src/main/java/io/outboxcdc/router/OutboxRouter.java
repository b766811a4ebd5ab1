package io.outboxcdc.router;

import io.debezium.config.Field;
import io.debezium.transforms.outbox.EventRouter;
import io.outboxcdc.router.internal.StopTaskError;
import io.outboxcdc.router.internal.config.Choice;
import io.outboxcdc.router.internal.config.RouterOption;
import io.outboxcdc.router.internal.config.Settings;
import io.outboxcdc.router.internal.decode.Change;
import io.outboxcdc.router.internal.decode.ChangeReader;
import io.outboxcdc.router.internal.decode.DropRule;
import io.outboxcdc.router.internal.decode.OutboxEvent;
import io.outboxcdc.router.internal.header.EventHeader;
import io.outboxcdc.router.internal.hold.EventGate;
import io.outboxcdc.router.internal.metrics.FallbackMetrics;
import io.outboxcdc.router.internal.metrics.LocalCounts;
import io.outboxcdc.router.internal.metrics.RouterMetric;
import io.outboxcdc.router.internal.output.Output;
import io.outboxcdc.router.internal.output.RejectedException;
import io.outboxcdc.router.internal.route.BrokerMessages;
import io.outboxcdc.router.internal.route.DeadLetterRecord;
import io.outboxcdc.router.internal.route.EventRules;
import io.outboxcdc.router.internal.route.Verdict;
import io.outboxcdc.router.internal.topic.TopicCatalog;
import io.outboxcdc.router.internal.validate.SettingsReader;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.metrics.Monitorable;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Clock;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Routes each row inserted into a PostgreSQL outbox table to the topic of its aggregate type, keyed by the aggregate
 * id. Invalid rows go to a dead-letter topic with the reason. Other records pass through unchanged.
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
    private volatile @Nullable Plan plan;

    /** The state that {@link #configure(Map)} derives from the options. */
    private record Plan(Settings settings, ChangeReader reader, EventRules rules) {}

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
    public void configure(Map<String, ?> options) {
        Settings settings = SettingsReader.read(options);
        plan = new Plan(settings, new ChangeReader(settings, EventGate.CATALOG), new EventRules(settings, clock));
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
     * @throws IllegalStateException if a row was updated and {@code table.op.invalid.behavior} is {@code fatal}
     */
    @Override
    public @Nullable R apply(R record) {
        Plan current = plan;
        if (current == null) {
            throw new IllegalStateException("OutboxRouter has not been configured; call configure before apply.");
        }
        EventGate gate = EventGate.current();
        try {
            return apply(record, gate, current);
        } catch (RequestedFailure e) {
            throw e.failure;
        } catch (RuntimeException e) {
            if (gate.maySkip(record)) {
                StopTaskError.throwIfCalledByConnect(e);
            }
            throw e;
        }
    }

    private @Nullable R apply(R record, EventGate gate, Plan current) {
        if (current.settings.onInvalidEvent() == Choice.OnInvalidEvent.HOLD) {
            if (!gate.admits(record)) {
                return null;
            }
            Verdict.DeadLetter earlier = gate.earlierVerdict(record).orElse(null);
            if (earlier != null) {
                return deadLetter(record, earlier, current.settings);
            }
            OutboxEvent released = gate.released(record).orElse(null);
            if (released != null) {
                return route(record, released, current);
            }
        }
        Change change = current.reader.read(record);
        if (change instanceof OutboxEvent event) {
            return route(record, event, current);
        }
        if (change instanceof Change.Refused refused) {
            return deadLetter(record, new Verdict.DeadLetter(refused), current.settings);
        }
        if (change instanceof Change.OfOutbox ofOutbox) {
            drop(ofOutbox, current.settings);
            return null;
        }
        return record;
    }

    /** Even a bug in the router produces a dead letter, so that one row cannot block later ones. */
    private @Nullable R route(R record, OutboxEvent event, Plan current) {
        Verdict verdict;
        R routed = record;
        try {
            verdict = new BrokerMessages(current.settings.broker()).adapt(event, current.rules.evaluate(event));
            if (verdict instanceof Verdict.Publish publish) {
                routed = eventRecord(record, publish);
            }
        } catch (RuntimeException | StackOverflowError e) {
            verdict = new Verdict.DeadLetter(Change.Refused.unexpected(event, e));
        }
        if (verdict instanceof Verdict.Publish publish) {
            try {
                R published = Output.current()
                        .event(routed, current.settings.expansion().isPresent());
                count(publish);
                if (published != null) {
                    // First, because the wait commits the open transaction, which lacks this event.
                    TopicCatalog.current().awaitCreatable(published.topic());
                    EventGate.current().recordEvent(event);
                }
                return published;
            } catch (RejectedException e) {
                verdict = new Verdict.DeadLetter(new Change.Refused(event, e.reason, e.why));
            }
        }
        return deadLetter(record, (Verdict.DeadLetter) verdict, current.settings);
    }

    private R eventRecord(R record, Verdict.Publish event) {
        return record.newRecord(
                event.topic(),
                event.partition(),
                event.keySchema(),
                event.key(),
                event.valueSchema(),
                event.value(),
                event.timestamp(),
                joined(record.headers(), event.headers()));
    }

    private void count(Verdict.Publish event) {
        counts.published();
        if (event.droppedHeaders() > 0) {
            counts.headerCollisions(event.droppedHeaders());
        }
        if (event.invalidTrace()) {
            counts.invalidTrace();
        }
        if (event.replacedTime()) {
            counts.replacedTime();
        }
    }

    private @Nullable R deadLetter(R record, Verdict.DeadLetter letter, Settings settings) {
        if (settings.onInvalidEvent() == Choice.OnInvalidEvent.FAIL) {
            throw new RequestedFailure(new DataException(
                    DeadLetterRecord.message(letter) + " To send such rows to a dead-letter topic instead," + " set "
                            + RouterOption.ON_INVALID.key + " to " + Choice.OnInvalidEvent.DEAD_LETTER.text() + "."));
        }
        DeadLetterRecord dead = DeadLetterRecord.of(letter, settings, clock.millis());
        if (letter.event().isMessage() && !dead.complete()) {
            throw new DataException(DeadLetterRecord.message(letter)
                    + " This logical message is too large for a dead letter and is not stored in a table. Raise "
                    + RouterOption.MAX_BYTES.key + " and the producer, topic and broker limits.");
        }
        if (!EventGate.current().recordLetter(record, letter, dead.complete())) {
            return null;
        }
        counts.deadLetter(letter.reason());
        R routed = record.newRecord(
                settings.deadLetterTopic(),
                null,
                dead.keySchema(),
                dead.key(),
                EventHeader.TEXT,
                dead.value(),
                dead.timestamp(),
                dead.headers());
        R published = Output.current().letter(routed);
        TopicCatalog.current().awaitCreatable(published.topic());
        return published;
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

    /**
     * Merges the headers, with {@code own} replacing incoming ones of the same name. It takes one pass, because
     * {@link Headers#remove} walks the whole list for each name.
     */
    private static Headers joined(Headers incoming, Headers own) {
        if (incoming.isEmpty()) {
            return own;
        }
        Set<String> names = new HashSet<>();
        own.forEach(header -> names.add(header.key()));
        Headers headers = new ConnectHeaders();
        for (Header header : incoming) {
            if (!names.contains(header.key())) {
                headers.add(header);
            }
        }
        own.forEach(headers::add);
        return headers;
    }

    @Override
    public void close() {
        FallbackMetrics.unregister(counts);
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
