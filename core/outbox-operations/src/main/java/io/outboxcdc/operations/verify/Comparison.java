package io.outboxcdc.operations.verify;

import io.outboxcdc.admin.deadletter.DeadLetter;
import io.outboxcdc.admin.deadletter.DeadLetterJournal;
import io.outboxcdc.client.ledger.Aggregate;
import io.outboxcdc.client.ledger.Finding;
import io.outboxcdc.client.ledger.Position;
import io.outboxcdc.client.ledger.Reconciliation;
import io.outboxcdc.client.ledger.Sequence;
import io.outboxcdc.client.ledger.Settlement;
import io.outboxcdc.client.ledger.Sighting;
import io.outboxcdc.client.ledger.Tally;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.topic.EventId;
import io.outboxcdc.operations.topic.HeaderText;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Feeds rows and records to the ledger, and passes its findings on with the events' own ids. */
final class Comparison implements AutoCloseable {
    /**
     * Stands in for the time of a row that has none. It is older than every other, yet counts as pending while no row is known to
     * be delivered.
     */
    private static final long UNKNOWN_TIME = Long.MIN_VALUE + 1;

    private final Reconciliation ledger;
    private final EventIds ids;
    private final VerifyOptions options;
    private final FindingSink sink;
    private final Set<UUID> discardedLetters = new HashSet<>();
    private final HeldIds held = new HeldIds();
    private final Coverage coverage;
    private long oldestMicros = Long.MAX_VALUE;
    private long filtered;
    private long discarded;
    private long withoutId;
    private long replays;

    Comparison(VerifyOptions options, FindingSink sink, Coverage coverage) {
        this.coverage = coverage;
        this.ledger = new Reconciliation(options.tempFolder(), Reconciliation.EVENTS_IN_MEMORY);
        this.ids = new EventIds(options.tempFolder());
        this.options = options;
        this.sink = sink;
    }

    /** Takes the current row of {@link OutboxColumns#query}. */
    void addRow(MappedTable table, ResultSet row, boolean selected, TopicRetention retention) throws SQLException {
        Coverage.Reach reach = selected ? coverage.of(table, text(row, 2)) : Coverage.Reach.READ;
        if (reach == Coverage.Reach.FILTERED) {
            filtered++;
            sink.filtered();
            return;
        }
        UUID key = ids.key(HeaderText.unwrap(text(row, 1)));
        Aggregate aggregate = new Aggregate(text(row, 2), text(row, 3));
        long time = Objects.requireNonNullElse(row.getObject(4, Long.class), UNKNOWN_TIME);
        long major = row.getLong(5);
        Sequence sequence = row.wasNull() ? null : new Sequence(major, row.getLong(6));
        boolean retained = reach == Coverage.Reach.READ && retention.holds(aggregate.type(), time);
        if (selected) {
            oldestMicros = Math.min(oldestMicros, time);
            ledger.committed(key, aggregate, time, retained, sequence);
        } else {
            ledger.neighbour(key, aggregate, retained, sequence);
        }
    }

    /**
     * Takes a record.
     *
     * @param later whether it was written after the comparison began
     * @param uuids whether only a UUID can be an event id
     */
    void addRecord(ConsumerRecord<?, ?> record, Position position, boolean later, boolean uuids) {
        boolean deadLetter = options.topics().isDeadLetter(record);
        Optional<String> id = HeaderText.of(record.headers(), HeaderText.ID);
        if (options.eventId().isPresent()) {
            String wanted = options.eventId().get();
            if (id.filter(uuids ? wanted::equalsIgnoreCase : wanted::equals).isEmpty()) {
                return;
            }
            sink.found(record, deadLetter);
        }
        if (deadLetter && discardedLetters.contains(new DeadLetter(record).fingerprint())) {
            discarded++;
            sink.discarded();
            // Count this record like a replay: it accounts for its row, and is never a fault.
            ledger.replayed(new Sighting(ids.key(id.orElse("")), position, false, true));
            return;
        }
        if (id.isEmpty() || (uuids && EventId.parse(id.get()).isEmpty())) {
            withoutId++;
            if (deadLetter && id.isEmpty()) {
                // The dead letter of a row whose id is NULL.
                ledger.seen(new Sighting(ids.key(""), position, true, true));
            }
            return;
        }
        Sighting sighting = new Sighting(ids.key(id.get()), position, deadLetter, later);
        sink.read(sighting.id(), record.timestamp());
        if (!deadLetter && record.headers().lastHeader(HeaderText.REPLAY) != null) {
            replays++;
            ledger.replayed(sighting);
        } else {
            ledger.seen(sighting);
        }
    }

    Tally evaluate(Settlement settlement, List<TopicPartition> lanes) {
        List<Finding> batch = new ArrayList<>();
        Tally tally = ledger.judge(settlement, finding -> {
            batch.add(finding);
            if (batch.size() == Reconciliation.EVENTS_IN_MEMORY) {
                report(batch, lanes);
            }
        });
        report(batch, lanes);
        return held.corrected(tally);
    }

    void readDiscarded(Connection connection, List<MappedTable> tables) throws SQLException {
        for (MappedTable table : tables) {
            discardedLetters.addAll(DeadLetterJournal.of(connection, table.id()).discarded());
        }
    }

    void readHeld(Connection connection, List<MappedTable> tables) throws SQLException {
        held.read(connection, tables, options);
        if (options.eventId().filter(held::contains).isPresent()) {
            sink.held();
        }
    }

    boolean selectsRowBefore(Instant time) {
        return Instant.EPOCH.plus(oldestMicros, ChronoUnit.MICROS).isBefore(time);
    }

    long held() {
        return held.matched();
    }

    Coverage coverage() {
        return coverage;
    }

    long filtered() {
        return filtered;
    }

    long discarded() {
        return discarded;
    }

    long withoutId() {
        return withoutId;
    }

    long replays() {
        return replays;
    }

    @Override
    public void close() {
        ledger.close();
        ids.close();
    }

    private void report(List<Finding> batch, List<TopicPartition> lanes) {
        Map<UUID, String> texts = ids.ids(batch.stream().map(Finding::id).toList());
        for (Finding finding : batch) {
            String id = Objects.requireNonNull(texts.get(finding.id()));
            sink.take(
                    held.corrected(finding, id),
                    id,
                    Optional.ofNullable(finding.at()).map(at -> place(lanes.get(at.lane()), at)));
        }
        batch.clear();
    }

    private static FindingSink.Place place(TopicPartition lane, Position at) {
        return new FindingSink.Place(lane.topic(), lane.partition(), at.offset());
    }

    private static String text(ResultSet row, int column) throws SQLException {
        return Objects.requireNonNullElse(row.getString(column), "");
    }
}
