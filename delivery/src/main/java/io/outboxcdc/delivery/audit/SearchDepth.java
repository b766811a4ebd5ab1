package io.outboxcdc.delivery.audit;

import java.util.Optional;

/** How far back the audit reads Kafka for the rows of a window. Only an exhaustive search may find that a record is absent. */
enum SearchDepth {
    /** From the previous checkpoint. */
    WINDOW,
    /** From the last complete checkpoint, which precedes the records of backdated rows. */
    SWEEP,
    /** From before the absent rows were created. */
    EXHAUSTIVE;

    /** The search that must follow this one; empty if this one's result is final. */
    Optional<SearchDepth> next(boolean hasAbsentRows, boolean hasBackdatedRows) {
        if (!hasAbsentRows || this == EXHAUSTIVE) {
            return Optional.empty();
        }
        return Optional.of(this == WINDOW && hasBackdatedRows ? SWEEP : EXHAUSTIVE);
    }
}
