package io.outboxcdc.router.internal.smt.config;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The parsed values of the {@linkplain RouterOption options}. Immutable.
 *
 * @param tables         patterns for the outbox tables; empty for every table
 * @param holdsByDefault whether {@code onInvalidEvent} was left unset, so that a task that cannot hold may still publish valid events
 * @param maxRecordBytes measured before conversion
 * @param lastPartition  the highest partition that a row may name
 * @param expansion      empty unless JSON payloads are expanded
 * @param stockCompatible whether rows that only the stock router accepts are published
 * @param messagePrefix  empty unless logical messages are routed
 */
public record Settings(
        List<Pattern> tables,
        Columns columns,
        Routing routing,
        Optional<String> eventTypeHeader,
        Choice.OnInvalidEvent onInvalidEvent,
        boolean holdsByDefault,
        Choice.OnIncomplete onIncomplete,
        boolean unmaskedLetters,
        int maxHeldAggregates,
        String deadLetterTopic,
        int maxRecordBytes,
        int lastPartition,
        Choice.SnapshotEvents snapshotEvents,
        Choice.OnUpdate onUpdate,
        boolean tombstoneOnEmptyPayload,
        Choice.OnNullPayload onNullPayload,
        boolean stockCompatible,
        Optional<Expansion> expansion,
        boolean cloudEvents,
        Optional<String> cloudEventsSource,
        Optional<String> cloudEventsContentType,
        Optional<String> messagePrefix,
        Choice.SpanFormat spanFormat,
        Choice.Broker broker) {

    /**
     * How aggregate types map to topics.
     *
     * @param regex what the whole aggregate type must match
     * @param replacement the topic, as {@link java.util.regex.Matcher#replaceFirst(String)} reads it
     * @param allowedTypes the aggregate types that are events; empty for all
     * @param maxTopics the number of event topics at which no more are created; empty for the default
     * @param anyType whether every type with a legal topic is accepted. As in the stock router, a type that does not match is
     *     then its own topic
     */
    public record Routing(
            Pattern regex, String replacement, Set<String> allowedTypes, OptionalInt maxTopics, boolean anyType) {

        /** Applies the expression, without any limit. */
        public Routing(Pattern regex, String replacement) {
            this(regex, replacement, Set.of(), OptionalInt.of(Integer.MAX_VALUE), false);
        }
    }

    /** How JSON payloads become structured data. */
    public record Expansion(
            boolean missingIsNull, boolean ignoreNulls, boolean ignoreEmptyArrays, String nameAdjustment) {}

    /**
     * The configured column names. A list holds alternatives, of which the first that the table has is used.
     *
     * @param eventType empty if no option needs the event type
     * @param ignoreMissing whether to skip additional columns that the table lacks
     */
    public record Columns(
            String id,
            List<String> key,
            List<String> aggregateType,
            String payload,
            List<String> eventType,
            Optional<String> headers,
            Optional<String> timestamp,
            Optional<String> schemaVersion,
            String spanContext,
            List<Placement> placed,
            boolean ignoreMissing) {}
}
