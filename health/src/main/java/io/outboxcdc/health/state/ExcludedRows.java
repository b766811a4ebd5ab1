package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.slot.ComparisonResult;
import io.outboxcdc.pipeline.postgres.slot.PublicationChange;
import io.outboxcdc.sql.TableName;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Remembers that a publication or a filter may have excluded rows, until a comparison or a recovery has accounted for them. Stored in
 * the state file.
 *
 * @param published the tables that were seen without a fault. A table that was never published is being set up, or misnamed
 * @param fault an exclusion that a sample has shown, and {@code outbox_slot} does not record
 * @param compared empty while the pipeline is being set up, and in older state files
 */
public record ExcludedRows(Set<String> published, Optional<Fault> fault, Optional<ComparedRows> compared) {

    public static final ExcludedRows NONE = new ExcludedRows(Set.of(), Optional.empty(), Optional.empty());

    /**
     * An exclusion whose rows may be missing.
     *
     * @param cause the findings with which it began
     * @param mark the recovery's mark when it was last seen
     */
    public record Fault(String cause, String mark) {}

    /**
     * Adds a sample of an existing slot.
     *
     * @param hasStreamed whether the connector has stored an offset
     * @param publishedSince the label of that offset
     */
    ExcludedRows after(PublicationFacts facts, boolean hasStreamed, Optional<Long> publishedSince) {
        List<TableName> excluded = facts.excludedTables();
        Set<String> seen = new TreeSet<>(published);
        facts.catalog().tables().stream()
                .map(CatalogTable::id)
                .filter(table -> !excluded.contains(table))
                .forEach(table -> seen.add(key(facts, table)));
        boolean beganUnseen =
                published.isEmpty() && hasStreamed && facts.pipeline().configured();
        boolean excludes = excluded.stream().anyMatch(table -> beganUnseen || published.contains(key(facts, table)));
        Optional<Fault> open = excludes
                ? Optional.of(new Fault(
                        fault.map(Fault::cause).orElseGet(facts::exclusions),
                        facts.marks().recovered()))
                : fault.filter(former -> !isRecovered(former, facts) && !isAccepted(former, facts));
        return new ExcludedRows(
                seen,
                open,
                comparedAfter(facts, publishedSince, open.isPresent())
                        .map(rows -> rows.after(facts.change(), excludes)));
    }

    private Optional<ComparedRows> comparedAfter(
            PublicationFacts facts, Optional<Long> publishedSince, boolean hasFault) {
        if (facts.catalog().tables().stream().allMatch(CatalogTable::ofRelay)) {
            return Optional.empty();
        }
        // Neither the catalogs nor the records of other programs know about a fault of the connector's filters.
        if (hasFault && fault.isPresent()) {
            return compared.or(() -> Optional.of(ComparedRows.NO_ROW));
        }
        // A restore, or another server, has other transaction ids. A recovery settles all that was known.
        Optional<ComparedRows> known = compared.filter(rows -> Math.max(rows.before(), rows.changed())
                        <= facts.change().next())
                .filter(rows ->
                        fault.filter(former -> isRecovered(former, facts)).isEmpty());
        Optional<Long> recorded = ComparedRows.recorded(facts, publishedSince);
        if (recorded.isPresent()) {
            return Optional.of(known.orElse(ComparedRows.NO_ROW).atLeast(recorded.get()));
        }
        if (hasFault) {
            return known.or(() -> Optional.of(ComparedRows.NO_ROW));
        }
        return known.or(() -> Optional.of(ComparedRows.assume(facts.change()))
                .filter(any -> facts.problem().isEmpty()));
    }

    /** The rows that await a comparison, if any do. */
    public Optional<ComparedRows> pending() {
        return compared.filter(ComparedRows::isPending);
    }

    /** Applies a comparison. A complete one ends a fault that was corrected before it. */
    ExcludedRows with(ComparisonResult result) {
        Optional<ComparedRows> next = compared.map(rows -> rows.with(result));
        return new ExcludedRows(
                published,
                fault.filter(any -> next.filter(rows -> !rows.isPending()).isEmpty()),
                next);
    }

    /** Hands the fault over to {@code outbox_slot}. */
    ExcludedRows recorded() {
        return new ExcludedRows(published, Optional.empty(), compared);
    }

    private static boolean isRecovered(Fault open, PublicationFacts facts) {
        return facts.marks().recovered().compareTo(open.mark()) > 0;
    }

    /** Whether the cause remains and no longer counts, as a row filter that the operator has accepted. */
    private static boolean isAccepted(Fault open, PublicationFacts facts) {
        return !open.cause().isEmpty()
                && facts.problem().isEmpty()
                && open.cause().equals(facts.exclusions());
    }

    /** Without the connector's configuration the names are assumed, so only the same assumption is comparable. */
    private static String key(PublicationFacts facts, TableName table) {
        return facts.pipeline().configured() ? table.unquoted() : table.unquoted() + " in " + facts.name();
    }

    /**
     * Up to which transaction the publication is known to have omitted no row. Stored in the state file.
     *
     * @param before the rows of earlier transactions need no comparison
     * @param assumed whether that rests only on this monitor's first sample, as with Debezium's connector class on an own table
     * @param changed the last transaction whose rows may have been omitted
     * @param missing how many events the latest comparison has found missing
     * @param obstacle why it was undecided, or empty text
     */
    public record ComparedRows(long before, boolean assumed, long changed, long missing, String obstacle) {

        /** For a fault of unknown age. */
        static final ComparedRows NO_ROW = new ComparedRows(0, false, 0, 0, "");

        /** For a publication about whose past nothing is known. */
        static ComparedRows assume(PublicationChange change) {
            return new ComparedRows(Math.max(change.oldestRunning(), change.last() + 1), true, 0, 0, "");
        }

        /**
         * What the database or the offset records. A new offset says nothing about the past, so a registry takes precedence. An id that
         * the server has not reached is from before a restore.
         */
        static Optional<Long> recorded(PublicationFacts facts, Optional<Long> ofOffset) {
            return Stream.of(
                            facts.marks().before(),
                            ofOffset.filter(any -> !facts.marks().registered()))
                    .flatMap(Optional::stream)
                    .filter(xid -> xid <= facts.change().next())
                    .max(Long::compare);
        }

        boolean isPending() {
            return changed >= before;
        }

        /** Takes over what is recorded. */
        ComparedRows atLeast(long recorded) {
            return new ComparedRows(assumed ? recorded : Math.max(before, recorded), false, changed, missing, obstacle);
        }

        /** Adds a sample. While nothing changes, {@code before} follows, so that the comparison after a change has few rows. */
        ComparedRows after(PublicationChange change, boolean excludesRows) {
            long last = Math.max(changed, excludesRows ? Math.max(before, change.next() - 1) : change.last());
            return last >= before
                    ? new ComparedRows(before, assumed, last, missing, obstacle)
                    : new ComparedRows(Math.max(before, change.oldestRunning()), assumed, last, 0, "");
        }

        ComparedRows with(ComparisonResult result) {
            if (!isPending()) {
                return this;
            }
            if (result instanceof ComparisonResult.Complete complete) {
                return new ComparedRows(Math.max(before, complete.before()), false, changed, 0, "");
            }
            if (result instanceof ComparisonResult.Missing found) {
                return new ComparedRows(before, assumed, changed, found.events(), "");
            }
            return new ComparedRows(before, assumed, changed, missing, ((ComparisonResult.Undecided) result).reason());
        }
    }
}
