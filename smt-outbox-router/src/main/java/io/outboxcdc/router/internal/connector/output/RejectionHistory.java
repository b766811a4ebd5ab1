package io.outboxcdc.router.internal.connector.output;

import java.util.List;

/** Identifies events that an operator redrove or replayed. They arrive in runs, so their rejection says nothing about the configuration. */
public interface RejectionHistory {
    /** Whether the current batch consists of events that were held. */
    default boolean isReleasing() {
        return false;
    }

    /** How many of these event ids have had a dead letter before. May query the database. */
    default int countRedriven(List<Object> eventIds) {
        return 0;
    }
}
