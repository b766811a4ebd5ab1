package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.model.TableId;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Remembers that a publication or a filter has excluded rows, until a recovery has accounted for them. It stands in for
 * {@code outbox_slot} where that cannot record the pending replay, as for the user's own table. Stored in the state file.
 *
 * @param published the tables that were seen without such a fault. A table that was never published is being set up, or misnamed
 */
public record ExcludedRows(Set<String> published, Optional<Fault> fault) {
    public static final ExcludedRows NONE = new ExcludedRows(Set.of(), Optional.empty());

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
     * @param recreated whether the publication was replaced since the previous sample
     */
    ExcludedRows after(PublicationFacts facts, boolean hasStreamed, boolean recreated) {
        List<TableId> excluded = facts.excludedTables();
        Set<String> seen = new TreeSet<>(published);
        facts.catalog().tables().stream()
                .map(CatalogTable::id)
                .filter(table -> !excluded.contains(table))
                .forEach(table -> seen.add(key(facts, table)));
        boolean beganUnseen =
                published.isEmpty() && hasStreamed && facts.pipeline().configured();
        if (recreated || excluded.stream().anyMatch(table -> beganUnseen || published.contains(key(facts, table)))) {
            String cause = fault.map(Fault::cause).orElseGet(facts::exclusions);
            return new ExcludedRows(seen, Optional.of(new Fault(cause, facts.comparisonMark())));
        }
        return new ExcludedRows(seen, fault.filter(open -> !isRecovered(open, facts) && !isAccepted(open, facts)));
    }

    /** Hands the fault over to {@code outbox_slot}. */
    ExcludedRows recorded() {
        return new ExcludedRows(published, Optional.empty());
    }

    private static boolean isRecovered(Fault open, PublicationFacts facts) {
        return facts.comparisonMark().compareTo(open.mark()) > 0;
    }

    /** Whether the cause remains and no longer counts, as a row filter that the operator has accepted. */
    private static boolean isAccepted(Fault open, PublicationFacts facts) {
        return !open.cause().isEmpty()
                && facts.problem().isEmpty()
                && open.cause().equals(facts.exclusions());
    }

    /** Without the connector's configuration the names are assumed, so only the same assumption is comparable. */
    private static String key(PublicationFacts facts, TableId table) {
        return facts.pipeline().configured() ? table.toString() : table + " in " + facts.name();
    }
}
