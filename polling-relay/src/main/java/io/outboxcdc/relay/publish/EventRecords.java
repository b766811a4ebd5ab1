package io.outboxcdc.relay.publish;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.relay.change.ChangeRecords;
import io.outboxcdc.relay.core.EventRow;
import io.outboxcdc.relay.core.Letter;
import io.outboxcdc.router.OutboxConverter;
import io.outboxcdc.router.OutboxRouter;
import io.outboxcdc.router.internal.smt.config.Choice;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.model.BinaryText;
import io.outboxcdc.router.internal.smt.model.HeaderNames;
import io.outboxcdc.router.internal.smt.route.DeadLetterRecord;
import io.outboxcdc.router.internal.smt.validate.SettingsReader;
import io.outboxcdc.sql.internal.task.LetterOrigin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.StringConverter;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Converts rows to Kafka records with the connector's router and converters, so that the relay and the connector
 * publish the same records. Thread-safe.
 */
public final class EventRecords {

    /** The header that the router gives to dead letters. */
    static final String DEAD_LETTER_HEADER = HeaderNames.ERROR_REASON;

    private static final ObjectMapper JSON = new ObjectMapper();

    private final ChangeRecords changes;
    private final String deadLetterTopic;
    private final OversizedRows oversized;
    private final boolean routesByType;
    private final OutboxRouter<SourceRecord> router = new OutboxRouter<>();
    private final OutboxConverter keys = new OutboxConverter();
    private final OutboxConverter values = new OutboxConverter();
    private final StringConverter headers = new StringConverter();

    /**
     * Creates a converter for one table.
     *
     * @param options the router's options
     * @throws org.apache.kafka.common.config.ConfigException if they are invalid
     */
    public EventRecords(ChangeRecords changes, Map<String, String> options) {
        this.changes = changes;
        Settings settings = SettingsReader.read(options);
        deadLetterTopic = settings.deadLetterTopic();
        routesByType = settings.columns().aggregateType().stream()
                .filter(name -> changes.columns().stream()
                        .anyMatch(column -> column.name().equals(name)))
                .findFirst()
                .equals(Optional.of("aggregate_type"));
        Map<String, String> routing = new HashMap<>(options);
        if (settings.onInvalidEvent() == Choice.OnInvalidEvent.HOLD) {
            // The relay implements holds itself, and needs only the dead letters from the router.
            routing.put("on.invalid.event", "dead-letter");
        }
        // The relay has read the row from the table, and records it as kept before it sends any dead letter.
        routing.put("on.incomplete.dead.letter", "send");
        router.configure(routing);
        keys.configure(Map.of(), true);
        values.configure(Map.of(), false);
        String keyColumn =
                options.getOrDefault("table.field.event.key", "aggregate_id").strip();
        oversized = new OversizedRows(changes.tableName(), changes.columns(), settings, keyColumn);
    }

    /** Whether the column {@code aggregate_type} determines an event's topic. With another, an aggregate can have several topics. */
    public boolean routesByType() {
        return routesByType;
    }

    /** A value with more bytes than this makes its row a dead letter, and need not be fetched. */
    public long fetchLimit() {
        return oversized.fetchLimit();
    }

    /**
     * Returns the row's event record, or its dead letter.
     *
     * @throws RuntimeException if the row is invalid and {@code on.invalid.event} is {@code fail}
     */
    @SuppressWarnings("ReferenceEquality") // An unrouted record keeps its schema instance.
    public ProducerRecord<byte[], byte[]> of(EventRow row, Instant now) {
        if (!row.unfetched().isEmpty()) {
            ProducerRecord<byte[], byte[]> letter = oversized.deadLetter(row, now);
            changes.origin()
                    .ifPresent(origin ->
                            letter.headers().add(LetterOrigin.HEADER, origin.getBytes(StandardCharsets.UTF_8)));
            return letter;
        }
        SourceRecord change = changes.of(row, now);
        SourceRecord routed = router.apply(change);
        if (routed == null || routed.valueSchema() == change.valueSchema()) {
            throw new IllegalStateException("The router does not treat the rows of " + changes.tableName()
                    + " as events. Check source.name and the options that begin with router.");
        }
        RecordHeaders written = new RecordHeaders();
        for (Header header : routed.headers()) {
            written.add(
                    header.key(),
                    headers.fromConnectHeader(
                            routed.topic(), header.key(), header.schema(), BinaryText.ofHeader(header.value())));
        }
        return new ProducerRecord<>(
                routed.topic(),
                routed.kafkaPartition(),
                routed.timestamp(),
                keys.fromConnectData(routed.topic(), routed.keySchema(), routed.key()),
                values.fromConnectData(routed.topic(), routed.valueSchema(), routed.value()),
                written);
    }

    /**
     * Describes the record if it is a dead letter. The topic decides, since the router sends no event to the
     * dead-letter topic.
     */
    public Optional<Letter> letter(EventRow row, ProducerRecord<byte[], byte[]> record) {
        if (!record.topic().equals(deadLetterTopic)) {
            return Optional.empty();
        }
        String reason =
                new String(record.headers().lastHeader(DEAD_LETTER_HEADER).value(), StandardCharsets.UTF_8);
        return Optional.of(new Letter(row, reason, omitsValue(record.value())));
    }

    /** Reads the letter's own members, since a payload may contain any text. */
    private boolean omitsValue(byte[] letter) {
        try {
            JsonNode members = JSON.readTree(letter);
            return changes.columns().stream().anyMatch(column -> members.has(column.name() + DeadLetterRecord.OMITTED));
        } catch (IOException _) {
            // It exceeds a limit of the parser. A copy of the row does no harm.
            return true;
        }
    }
}
