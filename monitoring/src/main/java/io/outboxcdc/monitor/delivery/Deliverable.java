package io.outboxcdc.monitor.delivery;

import io.outboxcdc.health.alert.AlertRule;

import java.time.Instant;
import java.util.Optional;

/** An alert, or the latest notification of an incident. */
public interface Deliverable<T> {

    /** The same from when it is raised until it is resolved. */
    String key();

    /** It is resent when this changes. */
    String reason();

    /** Items of one group are sent together. */
    String group();

    AlertRule rule();

    Optional<Instant> resolved();

    /** Whether it makes an earlier version with the same key obsolete. */
    default boolean replaces(T unsent) {
        return true;
    }
}
