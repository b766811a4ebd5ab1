package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.core.AggregateKey;
import io.outboxcdc.relay.core.EventRow;
import io.outboxcdc.relay.core.Letter;
import io.outboxcdc.relay.publish.EventRecords;
import io.outboxcdc.relay.publish.Topics;
import org.apache.kafka.clients.producer.ProducerRecord;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The events of one poll, divided into publishable and failed ones. After a failed event, the later events of its
 * aggregate are omitted to keep their order. Not thread-safe.
 */
final class Batch {

    /** The events of one Kafka transaction. {@code rows} and {@code records} correspond by index. */
    record Part(List<EventRow> rows, List<ProducerRecord<byte[], byte[]>> records, List<Letter> letters) {}

    private final List<EventRow> rows = new ArrayList<>();
    private final List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    private final Map<EventRow, String> failures = new LinkedHashMap<>();
    private final Set<AggregateKey> stopped = new HashSet<>();
    private final Map<Long, Letter> letters = new HashMap<>();

    private Batch() {}

    /**
     * If {@code holding}, also omits the events that follow a dead letter in its aggregate. The next poll queues them.
     */
    static Batch of(List<EventRow> next, EventRecords records, Topics topics, Instant now, boolean holding) {
        Set<AggregateKey> held = new HashSet<>();
        Batch batch = new Batch();
        for (EventRow row : next) {
            if (!batch.stopped.contains(row.aggregate())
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

    private void add(EventRow row, EventRecords converter, Topics topics, Instant now) {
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
            return;
        }
        rows.add(row);
        records.add(record);
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }

    int size() {
        return rows.size();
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

    /** Removes the events that Kafka rejected, given by index, and the later events of their aggregates. */
    void leaveOut(Map<Integer, Exception> refused) {
        List<EventRow> allRows = List.copyOf(rows);
        List<ProducerRecord<byte[], byte[]>> allRecords = List.copyOf(records);
        rows.clear();
        records.clear();
        Set<AggregateKey> failed = new HashSet<>();
        for (int i = 0; i < allRows.size(); i++) {
            EventRow row = allRows.get(i);
            Exception why = refused.get(i);
            if (why != null && failed.add(row.aggregate())) {
                fail(row, why.getMessage() == null ? why.getClass().getSimpleName() : why.getMessage());
            } else if (!failed.contains(row.aggregate())) {
                rows.add(row);
                records.add(allRecords.get(i));
            }
        }
    }

    /** The dead letters that could not be published. */
    List<Letter> failedLetters() {
        return failures.keySet().stream()
                .flatMap(row -> Stream.ofNullable(letters.get(row.seq())))
                .toList();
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
