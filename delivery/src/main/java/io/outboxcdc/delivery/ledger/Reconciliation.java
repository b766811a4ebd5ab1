package io.outboxcdc.delivery.ledger;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;

/**
 * Compares a table's rows with consumed records by the rules of {@link Ledger}, in bounded memory.
 *
 * <p>It sorts on disk: by id to match rows and records, then by aggregate and position to check order. That takes up to
 * 200 bytes of disk per event.
 *
 * <p>Not thread-safe. Methods throw {@link UncheckedIOException} if the sort files cannot be written.
 */
public final class Reconciliation implements AutoCloseable {

    /** The recommended buffer size, which takes about 15 MB. */
    public static final int EVENTS_IN_MEMORY = 100_000;

    private final Path folder;
    private final int eventsInMemory;
    private final SpillingSort<CommittedEvent> rows;
    private final SpillingSort<Sighting> sightings;
    private final SpillingSort<Sighting> replays;

    /**
     * Creates an empty reconciliation.
     *
     * @param folder for temporary sort files, which hold only ids and positions and do not outlive the process
     * @param eventsInMemory the number of rows, and of records, to buffer; usually {@link #EVENTS_IN_MEMORY}
     */
    public Reconciliation(Path folder, int eventsInMemory) {
        this.folder = folder;
        this.eventsInMemory = eventsInMemory;
        rows = new SpillingSort<>(Codecs.COMMITTED, SortOrder.COMMITTED, folder, eventsInMemory);
        sightings = new SpillingSort<>(Codecs.SIGHTING, SortOrder.SIGHTING, folder, eventsInMemory);
        replays = new SpillingSort<>(Codecs.SIGHTING, SortOrder.SIGHTING, folder, eventsInMemory);
    }

    /**
     * Records a row.
     *
     * @param createdAtMicros its creation time in epoch microseconds, for comparison with the {@link Settlement}
     * @param retained whether the row is within the topics' retention
     * @param sequence its position in its aggregate, or null to skip the order check
     * @param label a number that {@link #judge} passes back, or {@link RowLabels#NONE}
     */
    public void committed(
            UUID id,
            Aggregate aggregate,
            long createdAtMicros,
            boolean retained,
            @Nullable Sequence sequence,
            int label) {
        rows.add(new CommittedEvent(id, keyOf(aggregate, sequence), createdAtMicros, retained, sequence, true, label));
    }

    /**
     * Records a row outside the selection, such as one before a time range. It is not counted and may be missing or
     * duplicated. Its order is checked only against selected rows.
     *
     * @param retained as for {@link #committed}
     * @param sequence as for {@link #committed}
     * @param label as for {@link #committed}
     */
    public void neighbour(UUID id, Aggregate aggregate, boolean retained, @Nullable Sequence sequence, int label) {
        rows.add(new CommittedEvent(id, keyOf(aggregate, sequence), 0, retained, sequence, false, label));
    }

    /** Records a delivery. Calls can come in any order. */
    public void seen(Sighting sighting) {
        sightings.add(sighting);
    }

    /** Records a replay. It counts as a delivery but never as a duplicate, and its event's order is not checked. */
    public void replayed(Sighting sighting) {
        replays.add(sighting);
    }

    /**
     * Evaluates everything recorded so far. Can be called repeatedly.
     *
     * @param labels receives the findings by id, followed by those about order
     */
    public Tally judge(Settlement settlement, RowLabels labels) {
        try (SpillingSort<Arrival> arrivals =
                new SpillingSort<>(Codecs.ARRIVAL, SortOrder.ARRIVAL, folder, eventsInMemory)) {
            MergeJoin join = new MergeJoin(rows.sorted(), sightings.sorted(), replays.sorted(), labels);
            DeliveryRules rules = new DeliveryRules(settlement, join::report, arrivals::add);
            join.judge(rules);
            rules.order(arrivals.sorted());
            return rules.tally();
        }
    }

    @Override
    public void close() {
        rows.close();
        sightings.close();
        replays.close();
    }

    /** Only the order check reads the key, whose hash is the most expensive part of a row. */
    private static AggregateKey keyOf(Aggregate aggregate, @Nullable Sequence sequence) {
        return sequence == null ? AggregateKey.UNUSED : AggregateKey.of(aggregate);
    }

    /** A merge join on the id. */
    private static final class MergeJoin {
        private final Iterator<CommittedEvent> rows;
        private final Iterator<Sighting> sightings;
        private final Iterator<Sighting> replays;
        private final RowLabels labels;
        /** The labels of the rows that are being evaluated, of which {@code current} is the first. */
        private final List<Integer> currentLabels = new ArrayList<>();

        private @Nullable CommittedEvent current;
        private @Nullable Sighting replay;
        private @Nullable CommittedEvent row;
        private @Nullable Sighting sighting;

        MergeJoin(
                Iterator<CommittedEvent> rows,
                Iterator<Sighting> sightings,
                Iterator<Sighting> replays,
                RowLabels labels) {
            this.labels = labels;
            this.replays = replays;
            this.rows = rows;
            this.sightings = sightings;
            nextRow();
            nextSighting();
            nextReplay();
        }

        void judge(DeliveryRules rules) {
            while (row != null || sighting != null) {
                CommittedEvent event = row;
                Sighting next = sighting;
                if (event != null && (next == null || event.id().compareTo(next.id()) <= 0)) {
                    current = event;
                    rules.committed(
                            event,
                            rowsOf(event.id(), true),
                            rowsOf(event.id(), false),
                            sightingsOf(event.id()),
                            replaysOf(event.id()));
                    current = null;
                    currentLabels.clear();
                } else if (next != null) {
                    rules.withoutRow(next.id(), sightingsOf(next.id()));
                }
            }
        }

        void report(Finding finding) {
            if (current == null) {
                labels.take(finding, RowLabels.NONE, 0);
            } else {
                labels.take(finding, current.label(), current.createdAtMicros());
            }
        }

        private boolean counts(Sighting record) {
            for (int label : currentLabels) {
                if (labels.counts(label, record.position())) {
                    return true;
                }
            }
            return current == null;
        }

        private long rowsOf(UUID id, boolean selected) {
            long count = 0;
            while (row != null && row.id().equals(id) && row.selected() == selected) {
                count++;
                if (!currentLabels.contains(row.label())) {
                    currentLabels.add(row.label());
                }
                nextRow();
            }
            return count;
        }

        private Sightings sightingsOf(UUID id) {
            if (sighting == null || !sighting.id().equals(id)) {
                return Sightings.NONE;
            }
            Sightings all = new Sightings();
            while (sighting != null && sighting.id().equals(id)) {
                if (counts(sighting)) {
                    all.add(sighting.position(), sighting.deadLetter(), sighting.later());
                }
                nextSighting();
            }
            return all;
        }

        private long replaysOf(UUID id) {
            long count = 0;
            while (replay != null && replay.id().compareTo(id) <= 0) {
                count += replay.id().equals(id) && counts(replay) ? 1 : 0;
                nextReplay();
            }
            return count;
        }

        private void nextReplay() {
            replay = replays.hasNext() ? replays.next() : null;
        }

        private void nextRow() {
            row = rows.hasNext() ? rows.next() : null;
        }

        private void nextSighting() {
            sighting = sightings.hasNext() ? sightings.next() : null;
        }
    }
}
