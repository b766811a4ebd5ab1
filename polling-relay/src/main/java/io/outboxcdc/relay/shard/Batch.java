package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.core.AggregateKey;
import io.outboxcdc.relay.core.EventRow;
import io.outboxcdc.relay.core.Letter;
import io.outboxcdc.relay.database.TopicRecord;
import io.outboxcdc.relay.publish.EventRecords;
import io.outboxcdc.relay.publish.Refusals;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The events of one poll, divided into publishable, failed and postponed ones. After the latter two, the later events of the
 * aggregate are omitted to keep their order. If a topic accepts no event at all, only its first one fails, and the others of that
 * aggregate type are omitted. Not thread-safe.
 */
final class Batch {

    /** The events of one Kafka transaction. {@code rows} and {@code records} correspond by index. */
    record Part(List<EventRow> rows, List<ProducerRecord<byte[], byte[]>> records, List<Letter> letters) {}

    /** Tells why a record cannot be sent to a topic and partition; empty if it can. */
    interface Destinations {
        Optional<String> problem(String topic, @Nullable Integer partition);
    }

    private final List<EventRow> rows = new ArrayList<>();
    private final List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    private final Map<EventRow, String> failures = new LinkedHashMap<>();
    private final List<EventRow> postponed = new ArrayList<>();
    private final Set<AggregateKey> stopped = new HashSet<>();
    private final Map<Long, Letter> letters = new HashMap<>();
    private final Map<String, AggregateKey> refusedTypes = new HashMap<>();
    private final boolean byType;

    private Batch(boolean byType) {
        this.byType = byType;
    }

    /**
     * If {@code holding}, also omits the events that follow a dead letter in its aggregate. The next poll queues them.
     *
     * @param byType whether an unusable topic stops the whole aggregate type, which must then determine the topic
     */
    static Batch of(
            List<EventRow> next,
            EventRecords records,
            Destinations topics,
            Instant now,
            boolean holding,
            boolean byType) {
        Set<AggregateKey> held = new HashSet<>();
        Batch batch = new Batch(byType);
        for (EventRow row : next) {
            if (!batch.stopped.contains(row.aggregate())
                    && !batch.isOfRefusedType(row)
                    && !held.contains(row.aggregate())
                    && !held.contains(row.aggregate().ofAnyType())) {
                batch.add(row, records, topics, now);
                Letter letter = batch.letters.get(row.seq());
                if (holding && letter != null) {
                    letter.holds().ifPresent(held::add);
                }
            }
        }
        return batch;
    }

    private void add(EventRow row, EventRecords converter, Destinations topics, Instant now) {
        ProducerRecord<byte[], byte[]> record;
        try {
            record = converter.of(row, now);
        } catch (RuntimeException e) {
            fail(row, String.valueOf(e.getMessage()));
            return;
        }
        converter.letter(row, record).ifPresent(letter -> letters.put(row.seq(), letter));
        Optional<String> problem = topics.problem(record.topic(), record.partition());
        if (problem.isPresent()) {
            fail(row, problem.get());
            if (record.partition() == null
                    || topics.problem(record.topic(), null).isPresent()) {
                refuseType(row);
            }
            return;
        }
        rows.add(row);
        records.add(record);
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }

    /** Includes those that were left out. */
    boolean hasLetters() {
        return !letters.isEmpty();
    }

    int size() {
        return rows.size();
    }

    boolean beginsWithRetry() {
        return !rows.isEmpty() && rows.get(0).attempts() > 0;
    }

    /** Where the events go. Dead letters are omitted, because their rows are kept anyway. */
    List<TopicRecord.Route> routes() {
        return IntStream.range(0, rows.size())
                .filter(i -> !letters.containsKey(rows.get(i).seq()))
                .mapToObj(i -> new TopicRecord.Route(
                        records.get(i).topic(),
                        Objects.requireNonNullElse(rows.get(i).aggregate().type(), "")))
                .distinct()
                .toList();
    }

    /** The first events, to be published together. */
    Part first(int most) {
        int size = Math.min(most, rows.size());
        return new Part(
                List.copyOf(rows.subList(0, size)),
                List.copyOf(records.subList(0, size)),
                rows.stream()
                        .limit(size)
                        .flatMap(row -> Stream.ofNullable(letters.get(row.seq())))
                        .toList());
    }

    /** Removes the leading events after they were published. */
    void remove(Part published) {
        rows.subList(0, published.rows().size()).clear();
        records.subList(0, published.records().size()).clear();
    }

    /** Fails the events that Kafka rejected, given by index. */
    void leaveOut(Map<Integer, Exception> refused) {
        removeIf((index, row) -> fails(row, Optional.ofNullable(refused.get(index))));
    }

    /** Fails the events for which there is an error, without sending them. */
    void leaveOutIf(Function<ProducerRecord<byte[], byte[]>, Optional<Exception>> error) {
        removeIf((index, row) -> fails(row, error.apply(records.get(index))));
    }

    /** Leaves these events to a retry, without counting an attempt. */
    void postponeIf(Predicate<ProducerRecord<byte[], byte[]>> suspect) {
        removeIf((index, row) -> suspect.test(records.get(index)) && postponed.add(row));
    }

    /** Removes the selected events, and the later events of their aggregates. */
    private void removeIf(BiPredicate<Integer, EventRow> selected) {
        Set<AggregateKey> removed = new HashSet<>();
        int kept = 0;
        for (int i = 0; i < rows.size(); i++) {
            EventRow row = rows.get(i);
            if (removed.contains(row.aggregate()) || isOfRefusedType(row) || selected.test(i, row)) {
                removed.add(row.aggregate());
            } else {
                rows.set(kept, row);
                records.set(kept++, records.get(i));
            }
        }
        rows.subList(kept, rows.size()).clear();
        records.subList(kept, records.size()).clear();
    }

    private boolean fails(EventRow row, Optional<Exception> error) {
        error.ifPresent(
                why -> fail(row, why.getMessage() == null ? why.getClass().getSimpleName() : why.getMessage()));
        if (error.filter(Refusals::isOfRecordAlone).isPresent()) {
            refuseType(row);
        }
        return error.isPresent();
    }

    /** A dead letter says nothing about the topic of its aggregate type. */
    private void refuseType(EventRow failed) {
        String type = failed.aggregate().type();
        if (byType && type != null && !letters.containsKey(failed.seq())) {
            refusedTypes.put(type, failed.aggregate());
        }
    }

    private boolean isOfRefusedType(EventRow row) {
        return refusedTypes.containsKey(row.aggregate().type());
    }

    /** The aggregate types whose topic accepts no event, each with the aggregate whose event failed. */
    Map<String, AggregateKey> refusedTypes() {
        return Collections.unmodifiableMap(refusedTypes);
    }

    /** The dead letters that failed or were postponed. */
    List<Letter> unpublishedLetters() {
        return Stream.concat(failures.keySet().stream(), postponed.stream())
                .flatMap(row -> Stream.ofNullable(letters.get(row.seq())))
                .toList();
    }

    List<EventRow> postponed() {
        return Collections.unmodifiableList(postponed);
    }

    /** The failed events, each with its reason. */
    Map<EventRow, String> failures() {
        return Collections.unmodifiableMap(failures);
    }

    private void fail(EventRow row, String why) {
        stopped.add(row.aggregate());
        failures.put(row, why);
    }
}
