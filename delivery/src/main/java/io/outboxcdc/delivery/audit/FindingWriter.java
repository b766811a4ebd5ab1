package io.outboxcdc.delivery.audit;

import io.outboxcdc.delivery.ledger.Finding;
import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.rule.Outcome;
import io.outboxcdc.delivery.verify.Absences.Absence;
import io.outboxcdc.delivery.verify.FindingSink;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import org.jspecify.annotations.Nullable;

import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Stores the findings of a comparison in batches. Use it within {@link AuditStore#write}, and call {@link #flush} at the end. */
final class FindingWriter implements FindingSink {

    private record Entry(
            String id,
            String state,
            @Nullable String reason,
            @Nullable String type,
            @Nullable Instant created) {}

    private static final int BATCH = 5_000;

    /** Adds findings. It never overwrites a missing or unverified event, or one that was accepted. */
    private static final String ADD = """
            INSERT INTO %s AS event (pipeline, event_id, state, reason, aggregate_type, created_at)
            SELECT DISTINCT ON (event_id) ?::text, event_id, state, reason, aggregate_type, created_at
            FROM unnest(?::text[], ?::text[], ?::text[], ?::text[], ?::text[]::timestamptz[]) AS found (event_id, state, reason, aggregate_type, created_at)
            ORDER BY event_id, state = 'duplicated'
            ON CONFLICT (pipeline, event_id) DO UPDATE SET (found_at, released_xid, state, reason, aggregate_type, created_at) =
                (now(), NULL, excluded.state, excluded.reason, excluded.aggregate_type, excluded.created_at)
            WHERE event.state = 'held' OR event.state = 'duplicated' AND excluded.state <> 'duplicated'""";

    private final AuditStore store;
    private final boolean withDuplicates;
    private final List<Entry> batch = new ArrayList<>();

    FindingWriter(AuditStore store, boolean withDuplicates) {
        this.store = store;
        this.withDuplicates = withDuplicates;
    }

    @Override
    public void take(Finding finding, String id, Optional<Place> place) {
        if (finding.kind() == Finding.Kind.DUPLICATED && withDuplicates) {
            add(new Entry(AuditFindings.stored(id), "duplicated", null, null, null));
        }
    }

    @Override
    public void absent(Absence row) {
        boolean unverified = row.verdict().outcome() == Outcome.UNVERIFIED;
        String state = switch (row.verdict().outcome()) {
            case MISSING -> "missing";
            case UNVERIFIED -> "unverified";
            case WITHHELD -> row.verdict().isDecidedBy(Fact.HELD) ? "held" : "";
            case DELIVERED, NOT_AUDITABLE -> "";
        };
        if (!state.isEmpty()) {
            add(new Entry(
                    AuditFindings.stored(row.id()),
                    state,
                    unverified ? row.verdict().reason() : null,
                    row.route().type(),
                    row.created().filter(Instant.EPOCH::isBefore).orElse(null)));
        }
    }

    void flush() {
        try {
            Sql.execute(
                    store.connection(),
                    ADD.formatted(store.findings().name()),
                    store.pipeline(),
                    column(Entry::id),
                    column(Entry::state),
                    column(Entry::reason),
                    column(Entry::type),
                    column(Entry::created));
            batch.clear();
        } catch (SQLException e) {
            throw new OperationException("cannot store the findings: " + SqlErrors.firstLine(e), e);
        }
    }

    private void add(Entry entry) {
        batch.add(entry);
        if (batch.size() >= BATCH) {
            flush();
        }
    }

    private String[] column(Function<Entry, @Nullable Object> value) {
        return batch.stream()
                .map(entry -> Objects.toString(value.apply(entry), null))
                .toArray(String[]::new);
    }
}
