package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.checkpoint.Backdating;
import io.outboxcdc.delivery.ledger.Aggregate;
import io.outboxcdc.delivery.ledger.Position;
import io.outboxcdc.delivery.ledger.Reconciliation;
import io.outboxcdc.delivery.ledger.Sequence;
import io.outboxcdc.delivery.ledger.Settlement;
import io.outboxcdc.delivery.ledger.Sighting;
import io.outboxcdc.delivery.ledger.Tally;
import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.rule.RecordMatcher;
import io.outboxcdc.delivery.rule.ReusedIds;
import io.outboxcdc.delivery.rule.Rewind;
import io.outboxcdc.delivery.rule.Route;
import io.outboxcdc.delivery.rule.Routes;
import io.outboxcdc.delivery.rule.TopicCleanup;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.ReplayCount;
import io.outboxcdc.delivery.topic.EventId;
import io.outboxcdc.delivery.topic.HeaderText;
import io.outboxcdc.delivery.topic.IdFilter;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.pipeline.kafka.RecordText;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Feeds rows and records to the ledger. Add the rows, then call
 * {@link #readWithheld}, then add the records. Not thread-safe.
 */
final class Comparison implements AutoCloseable {

    /** The counts of one evaluation. {@code filters} are the transforms that drop all events of some type. */
    record Result(
            Tally tally,
            Absences absences,
            Set<String> filters,
            long filtered,
            long discarded,
            long withoutId,
            long replays,
            ReusedIds reused,
            long unproven) {}

    /**
     * Stands in for the time of a row that has none. It is older than every other, yet counts as pending while no row is known to
     * be delivered.
     */
    private static final long UNKNOWN_TIME = Long.MIN_VALUE + 1;

    private final VerifyOptions options;
    private final FindingSink sink;
    private final Routes routes;
    private final Supplier<Absences.Logs> logs;
    private final Reconciliation ledger;
    private final EventIds ids;
    private final Absences beforeReading;
    private final Labels labels = new Labels();

    private final Set<String> filters = new TreeSet<>();

    private final ReusedIds reused = new ReusedIds();
    private final IdFilter unprovenIds = new IdFilter(1 << 23);
    private @Nullable Withheld withheld;
    private @Nullable RecordMatcher matcher;
    private boolean idsAreUuids;
    private boolean foundEvent;
    private long oldestMicros = Long.MAX_VALUE;
    private long filtered;
    private long discarded;
    private long withoutId;
    private long replays;
    private long unproven;

    /** {@code cleanup} reads what Kafka may have removed from the searched topics by now. */
    Comparison(VerifyOptions options, FindingSink sink, Routes routes, Supplier<Map<String, TopicCleanup>> cleanup) {
        this.options = options;
        this.sink = sink;
        this.routes = routes;
        this.logs = () -> new Absences.Logs(cleanup.get(), options.topics().deadLetters(), routes.letterDoubt());
        this.beforeReading = new Absences(logs);
        this.ledger = new Reconciliation(options.tempFolder(), Reconciliation.EVENTS_IN_MEMORY);
        this.ids = new EventIds(options.tempFolder());
    }

    /** Takes the current row of {@link OutboxColumns#query}. Returns whether it is compared. */
    boolean addRow(MappedTable table, ResultSet row) throws SQLException {
        boolean selected = row.getBoolean(7);
        Route route = routes.of(table, text(row, 2));
        if (selected && route.facts().containsKey(Fact.FILTERED)) {
            filters.add(route.facts().get(Fact.FILTERED));
            filtered++;
            sink.filtered();
            return false;
        }
        UUID key = ids.key(RecordText.unwrap(text(row, 1)));
        Aggregate aggregate = new Aggregate(text(row, 2), text(row, 3));
        long time = Objects.requireNonNullElse(row.getObject(4, Long.class), UNKNOWN_TIME);
        long major = row.getLong(5);
        Sequence sequence = row.wasNull() ? null : new Sequence(major, row.getLong(6));
        boolean retained = sequence == null || beforeReading.retains(route, created(time));
        int label = labels.of(new Labels.Row(route, row.getInt(8), row.getInt(9)));
        if (selected) {
            oldestMicros = Math.min(oldestMicros, time);
            ledger.committed(key, aggregate, time, retained, sequence, label);
        } else {
            ledger.neighbour(key, aggregate, retained, sequence, label);
        }
        return selected;
    }

    /**
     * Reads which events are held, discarded or redriven. Call it after the slot has confirmed the rows and before the topics are
     * read, so that an event that is released meanwhile is found either here or in Kafka.
     *
     * @param beforeXid the first transaction whose rows were not read
     */
    void readWithheld(Connection connection, List<MappedTable> tables, long beforeXid, Optional<Rewind> rewind)
            throws SQLException {
        idsAreUuids = tables.stream().allMatch(MappedTable::hasUuids);
        matcher = new RecordMatcher(connection, options.tables(), routes, options.topics(), rewind);
        withheld = new Withheld(connection, tables, options, beforeXid);
        if (options.eventId().filter(withheld::isHeld).isPresent()) {
            sink.held();
        }
    }

    /** Takes some records of one partition. {@code endsBefore} has the first offsets that were written after the comparison began. */
    void addRecords(List<ConsumerRecord<byte[], byte[]>> batch, Map<TopicPartition, Long> endsBefore)
            throws SQLException {
        if (batch.isEmpty()) {
            return;
        }
        List<ConsumerRecord<byte[], byte[]>> wanted = options.eventId()
                .map(id -> batch.stream()
                        .filter(record -> id.equalsIgnoreCase(HeaderText.id(record)))
                        .toList())
                .orElse(batch);
        RecordMatcher.Match match = matcher().match(wanted);
        match.reused().forEach(reused::add);
        unproven += match.unproven().size();
        sink.unproven(match.unproven().size());
        addMatched(match.records(), endsBefore.getOrDefault(TopicLog.partition(batch.get(0)), 0L));
    }

    /**
     * Like {@link #addRecords}, but an unproven record from before a promotion leaves its row unverified, unless another record
     * accounts for it.
     */
    void addProvenRecords(List<ConsumerRecord<byte[], byte[]>> batch) throws SQLException {
        RecordMatcher.Match match = matcher().match(batch);
        Set<ConsumerRecord<byte[], byte[]>> doubtful = matcher().knowsPromotionTimes() ? match.unproven() : Set.of();
        doubtful.forEach(record -> unprovenIds.add(HeaderText.id(record)));
        addMatched(
                match.records().stream()
                        .filter(record -> !doubtful.contains(record))
                        .toList(),
                Long.MAX_VALUE);
    }

    private void addMatched(List<ConsumerRecord<byte[], byte[]>> records, long laterFrom) throws SQLException {
        withheld().read(records.stream().filter(options.topics()::isDeadLetter).toList(), ids::key);
        for (ConsumerRecord<?, ?> record : records) {
            addRecord(record, record.offset() >= laterFrom);
        }
    }

    /** Passes the findings to {@code receiver}. See {@link Evaluation} for {@code untraceable}. */
    Result evaluate(Settlement settlement, Set<String> untraceable, FindingSink receiver) {
        Absences absences = new Absences(logs);
        Tally tally = new Evaluation(labels, ids, withheld(), absences, settlement, untraceable, unprovenIds, receiver)
                .run(ledger);
        return new Result(tally, absences, filters, filtered, discarded, withoutId, replays, reused, unproven);
    }

    /** The routes of the rows so far. */
    List<Route> routes() {
        return labels.rows().stream().map(Labels.Row::route).distinct().toList();
    }

    boolean selectsRowBefore(Instant time) {
        return Instant.EPOCH.plus(oldestMicros, ChronoUnit.MICROS).isBefore(time);
    }

    /** Whether the event that the options name has a record or a dead letter so far. */
    boolean foundEvent() {
        return foundEvent;
    }

    long filtered() {
        return filtered;
    }

    @Override
    public void close() {
        ledger.close();
        ids.close();
    }

    private void addRecord(ConsumerRecord<?, ?> record, boolean later) {
        boolean deadLetter = options.topics().isDeadLetter(record);
        Optional<String> id = HeaderText.of(record.headers(), HeaderText.ID);
        if (options.eventId().isPresent()) {
            String wanted = options.eventId().get();
            if (id.filter(idsAreUuids ? wanted::equalsIgnoreCase : wanted::equals)
                            .isEmpty()
                    || (!deadLetter && !mayBeDestination(record.topic()))) {
                return;
            }
            foundEvent = true;
            sink.found(record, deadLetter);
        }
        int replay = deadLetter ? 0 : ReplayCount.of(record);
        Position position = labels.of(record, deadLetter, replay);
        if (deadLetter && withheld().isDiscarded(record)) {
            discarded++;
            sink.discarded();
            // Count this record like a replay: it accounts for its row, and is never a fault.
            ledger.replayed(new Sighting(ids.key(id.orElse("")), position, false, true));
            return;
        }
        Optional<UUID> key = idsAreUuids ? id.flatMap(EventId::parse) : id.map(ids::key);
        if (key.isEmpty()) {
            withoutId++;
            if (deadLetter && id.isEmpty()) {
                // The dead letter of a row whose id is NULL.
                ledger.seen(new Sighting(ids.key(""), position, true, true));
            }
            return;
        }
        Sighting sighting = new Sighting(key.get(), position, deadLetter, later);
        sink.read(sighting.id(), record.timestamp());
        if (replay > 0) {
            replays++;
            ledger.replayed(sighting);
        } else {
            ledger.seen(sighting);
        }
    }

    /** Whether a topic may be the destination of any of the rows. Without a row, every topic may be. */
    boolean mayBeDestination(String topic) {
        return labels.rows().isEmpty() || routes().stream().anyMatch(route -> route.accepts(topic));
    }

    private RecordMatcher matcher() {
        return Objects.requireNonNull(matcher, "readWithheld comes first");
    }

    private Withheld withheld() {
        return Objects.requireNonNull(withheld, "readWithheld comes first");
    }

    /** A time in the future says nothing about when a row was written. */
    static Optional<Instant> created(long micros) {
        return Optional.of(Instant.EPOCH.plus(micros, ChronoUnit.MICROS))
                .filter(time ->
                        micros != UNKNOWN_TIME && time.isBefore(Instant.now().plus(Backdating.SLACK)));
    }

    private static String text(ResultSet row, int column) throws SQLException {
        return Objects.requireNonNullElse(row.getString(column), "");
    }
}
