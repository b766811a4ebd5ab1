package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.Checks;
import io.outboxcdc.pipeline.check.Facts;
import io.outboxcdc.pipeline.check.finding.ExclusionSteps;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.slot.ComparisonMark;
import io.outboxcdc.pipeline.postgres.slot.PublicationChange;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A slot's pipeline, what the catalogs say about its objects, and the finding codes that the operator accepts.
 * {@code writes} is read only if the pipeline may lack heartbeats.
 */
public record PublicationFacts(
        Pipeline pipeline,
        Catalog catalog,
        Set<String> accepted,
        Optional<OutboxWrites> writes,
        ComparisonMark.Marks marks,
        PublicationChange change,
        List<StoredTable> holdViews) {

    static final String ROW_FILTER = "PUBLICATION_ROW_FILTER";

    private static final int SHOWN = 5;

    /** The publication's name. */
    public String name() {
        return pipeline.publication().orElse("");
    }

    /** Empty when the publication does not exist. */
    public Optional<Long> oid() {
        return catalog.publication().map(Catalog.Publication::oid);
    }

    /** Why outbox rows do not reach Kafka; empty when they do. */
    public Optional<String> problem() {
        return critical()
                .limit(SHOWN)
                .map(finding -> "[" + finding.code() + "] " + finding.cause())
                .reduce((one, other) -> one + "; " + other);
    }

    /** The slot's outboxes, with the configured table first. If no outbox exists, returns just the configured table. */
    public List<TableName> tables(ExpectedSlot slot) {
        return catalog.tables().isEmpty()
                ? List.of(slot.tableId())
                : catalog.tables().stream()
                        .map(CatalogTable::id)
                        .sorted(Comparator.comparing(id -> !id.equals(slot.tableId())))
                        .toList();
    }

    /** Whether rows of the slot's first outbox are being skipped. A fault of another table does not count. */
    boolean skips(ExpectedSlot slot) {
        return excludedTables().contains(tables(slot).get(0));
    }

    /** Whether the publication alone excludes rows, so that its correction will show in the catalogs. */
    boolean isOnlyFaultOfPublication() {
        return critical().allMatch(finding -> finding.code().matches("(PUBLICATION|SHARD)_.*"));
    }

    /** The existing outboxes whose rows are being skipped. */
    List<TableName> excludedTables() {
        List<String> objects = critical().map(Problem::subject).toList();
        return catalog.tables().stream()
                .map(CatalogTable::id)
                .filter(table -> objects.stream()
                        .anyMatch(object -> !object.startsWith("table ") || object.equals("table " + table.unquoted())))
                .toList();
    }

    /** All that excludes rows, whether or not it is accepted. */
    String exclusions() {
        return criticalOrAccepted().map(Problem::cause).collect(Collectors.joining("; "));
    }

    String remedy() {
        List<Problem> findings = critical().limit(SHOWN).toList();
        if (catalog.tables().isEmpty()) {
            return fixes();
        }
        boolean filtered = critical().anyMatch(finding -> finding.code().equals(ROW_FILTER));
        return (filtered ? AcceptedFilter.advice(this) : "") + ExclusionSteps.of(findings)
                + " Never drop a publication that a slot reads.";
    }

    String fixes() {
        return critical().limit(SHOWN).map(Problem::fix).distinct().collect(Collectors.joining(" "));
    }

    private Stream<Problem> critical() {
        return criticalOrAccepted()
                .filter(finding -> !(finding.code().equals(ROW_FILTER) && accepted.contains(ROW_FILTER)));
    }

    private Stream<Problem> criticalOrAccepted() {
        return Checks.run(pipeline, Facts.none("").with(catalog)).stream()
                .filter(finding -> finding.level() == Problem.Level.CRITICAL);
    }

    /**
     * The server's counters for a slot's outboxes.
     *
     * @param inserted includes rows that were rolled back
     * @param committed live plus deleted rows, which a rollback leaves unchanged but ANALYZE may correct
     */
    public record OutboxWrites(long inserted, long committed) {

        boolean showsEventsSince(OutboxWrites earlier) {
            return inserted > earlier.inserted && committed != earlier.committed;
        }
    }
}
