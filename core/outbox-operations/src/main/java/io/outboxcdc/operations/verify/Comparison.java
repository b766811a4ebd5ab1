package io.outboxcdc.operations.verify;

import io.outboxcdc.admin.deadletter.DeadLetter;
import io.outboxcdc.client.ledger.Aggregate;
import io.outboxcdc.client.ledger.Finding;
import io.outboxcdc.client.ledger.Finding.Kind;
import io.outboxcdc.client.ledger.Position;
import io.outboxcdc.client.ledger.Reconciliation;
import io.outboxcdc.client.ledger.RowLabels;
import io.outboxcdc.client.ledger.Sequence;
import io.outboxcdc.client.ledger.Settlement;
import io.outboxcdc.client.ledger.Sighting;
import io.outboxcdc.client.ledger.Tally;
import io.outboxcdc.operations.checkpoint.Backdating;
import io.outboxcdc.operations.delivery.Fact;
import io.outboxcdc.operations.delivery.Route;
import io.outboxcdc.operations.delivery.Routes;
import io.outboxcdc.operations.delivery.TopicCleanup;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.table.ReplayCount;
import io.outboxcdc.operations.topic.EventId;
import io.outboxcdc.operations.topic.HeaderText;
import io.outboxcdc.operations.verify.Absences.Absence;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Matches rows with records in the ledger, and lets the delivery rule explain the rows that remain. Add the rows, then call
 * {@link #readWithheld}, then add the records. Not thread-safe.
 */
final class Comparison implements AutoCloseable {

    /** The counts of one evaluation. */
    record Result(Tally tally, Absences absences) {}

    private record Labelled(Finding finding, int label, long micros) {}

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
    private final HeldIds held = new HeldIds();
    private final Set<String> filters = new TreeSet<>();
    /** For each event with dead letters, whether all of them were redriven. */
    private final Map<UUID, Boolean> redriven = new HashMap<>();

    private @Nullable LetterStates letters;
    private long oldestMicros = Long.MAX_VALUE;
    private long filtered;
    private long discarded;
    private long withoutId;
    private long replays;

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
        UUID key = ids.key(HeaderText.unwrap(text(row, 1)));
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
    void readWithheld(Connection connection, List<MappedTable> tables, long beforeXid) throws SQLException {
        held.read(connection, tables, options);
        if (options.eventId().filter(held::contains).isPresent()) {
            sink.held();
        }
        letters = new LetterStates(connection, tables, beforeXid);
    }

    /**
     * Takes some records of one partition.
     *
     * @param laterFrom the first offset that was written after the comparison began
     * @param uuids whether only a UUID can be an event id
     */
    void addRecords(List<? extends ConsumerRecord<?, ?>> batch, long laterFrom, boolean uuids) throws SQLException {
        Set<UUID> superseded = letters()
                .redriven(batch.stream().filter(options.topics()::isDeadLetter).toList());
        for (ConsumerRecord<?, ?> record : batch) {
            addRecord(record, record.offset() >= laterFrom, uuids, superseded);
        }
    }

    /** Passes the findings to the sink. The dead letters of the {@code untraceable} ids may be those of earlier rows. */
    Result evaluate(Settlement settlement, Set<String> untraceable) {
        Absences absences = new Absences(logs);
        Map<Kind, Long> found = new EnumMap<>(Kind.class);
        List<Labelled> batch = new ArrayList<>();
        Runnable flush = () -> {
            Map<UUID, String> texts =
                    ids.ids(batch.stream().map(each -> each.finding().id()).toList());
            for (Labelled each : batch) {
                String id = Objects.requireNonNull(texts.get(each.finding().id()));
                decide(each, id, settlement, untraceable.contains(id), absences).ifPresent(finding -> {
                    found.merge(finding.kind(), finding.times(), Long::sum);
                    sink.take(finding, id, Optional.ofNullable(finding.at()).map(labels::place));
                });
            }
            batch.clear();
        };
        Tally tally = ledger.judgeLabelled(settlement, new RowLabels() {
            @Override
            public boolean counts(int label, Position record) {
                return labels.counts(label, record);
            }

            @Override
            public void take(Finding finding, int label, long createdAtMicros) {
                batch.add(new Labelled(finding, label, createdAtMicros));
                if (batch.size() == Reconciliation.EVENTS_IN_MEMORY) {
                    flush.run();
                }
            }
        });
        flush.run();
        return new Result(
                new Tally(
                        tally.committed(),
                        found,
                        tally.sentAgain(),
                        tally.withoutSequence(),
                        tally.tied(),
                        tally.ordered(),
                        tally.spreadAggregates()),
                absences);
    }

    /** The routes of the rows so far. */
    List<Route> routes() {
        return labels.rows().stream().map(Labels.Row::route).distinct().toList();
    }

    boolean selectsRowBefore(Instant time) {
        return Instant.EPOCH.plus(oldestMicros, ChronoUnit.MICROS).isBefore(time);
    }

    /** The transforms that drop all events of some type. */
    Set<String> filters() {
        return filters;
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

    private void addRecord(ConsumerRecord<?, ?> record, boolean later, boolean uuids, Set<UUID> superseded) {
        boolean deadLetter = options.topics().isDeadLetter(record);
        Optional<String> id = HeaderText.of(record.headers(), HeaderText.ID);
        if (options.eventId().isPresent()) {
            String wanted = options.eventId().get();
            if (id.filter(uuids ? wanted::equalsIgnoreCase : wanted::equals).isEmpty()
                    || (!deadLetter && isCopy(record.topic()))) {
                return;
            }
            sink.found(record, deadLetter);
        }
        int replay = deadLetter ? 0 : ReplayCount.of(record);
        Position position = labels.of(record, deadLetter, replay);
        Optional<UUID> letter = deadLetter ? Optional.of(new DeadLetter(record).fingerprint()) : Optional.empty();
        if (letter.filter(fingerprint -> letters().isDiscarded(fingerprint)).isPresent()) {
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
        letter.ifPresent(
                fingerprint -> redriven.merge(sighting.id(), superseded.contains(fingerprint), Boolean::logicalAnd));
        if (replay > 0) {
            replays++;
            ledger.replayed(sighting);
        } else {
            ledger.seen(sighting);
        }
    }

    /** Whether a topic is the destination of none of the rows. Without a row, any topic may be. */
    boolean isCopy(String topic) {
        return !labels.rows().isEmpty() && routes().stream().noneMatch(route -> route.accepts(topic));
    }

    /** The finding to report. For a row without a record, its kind follows from the rule; empty if the absence is no fault. */
    private Optional<Finding> decide(
            Labelled item, String id, Settlement settlement, boolean untraceable, Absences absences) {
        Finding finding = item.finding();
        boolean superseded = redriven.getOrDefault(finding.id(), false);
        boolean absent = finding.kind() == Kind.DEAD_LETTERED
                ? superseded || untraceable
                : finding.at() == null && item.label() != RowLabels.NONE;
        if (!absent) {
            return Optional.of(finding);
        }
        Labels.Row row = labels.row(item.label());
        Optional<Instant> created = created(item.micros());
        Set<Fact> facts = row.known();
        if (held.contains(id)) {
            facts.add(Fact.HELD);
        }
        if (letters().isDiscarded(id, created)) {
            facts.add(Fact.DISCARDED);
        }
        if (untraceable && !superseded) {
            facts.add(Fact.REWRITTEN);
        }
        Absence absence = absences.explain(id, row.route(), facts, created);
        sink.absent(absence);
        Optional<Kind> kind = switch (absence.verdict().outcome()) {
            case DELIVERED, WITHHELD -> Optional.of(Kind.ON_THE_WAY).filter(pending -> facts.contains(Fact.HELD));
            case NOT_AUDITABLE, UNVERIFIED -> Optional.of(Kind.NOT_RETAINED);
            case MISSING -> Optional.of(Kind.LOST);
        };
        return kind.map(each -> new Finding(
                item.micros() > settlement.settledUntilMicros() ? Kind.ON_THE_WAY : each,
                finding.id(),
                null,
                finding.times()));
    }

    private LetterStates letters() {
        return Objects.requireNonNull(letters, "readWithheld comes first");
    }

    /** A time in the future says nothing about when a row was written. */
    private static Optional<Instant> created(long micros) {
        return Optional.of(Instant.EPOCH.plus(micros, ChronoUnit.MICROS))
                .filter(time ->
                        micros != UNKNOWN_TIME && time.isBefore(Instant.now().plus(Backdating.SLACK)));
    }

    private static String text(ResultSet row, int column) throws SQLException {
        return Objects.requireNonNullElse(row.getString(column), "");
    }
}
