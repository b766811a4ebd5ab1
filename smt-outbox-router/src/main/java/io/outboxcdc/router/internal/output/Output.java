package io.outboxcdc.router.internal.output;

import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * What follows the router: later transforms and the converters. This base class leaves them to Connect. A {@link GuardedChain}
 * binds a subclass to the task's thread while it applies a router.
 */
public class Output {

    private static final Output DIRECT = new Output();
    private static final ThreadLocal<Output> BOUND = new ThreadLocal<>();

    public static Output current() {
        return Objects.requireNonNullElse(BOUND.get(), DIRECT);
    }

    /**
     * Passes an event through the steps after the router. Returns the record that the router must hand to Connect as it is, or
     * null if a later transform filters the event out.
     *
     * @param expanded whether the value's schema is inferred from each row
     */
    public <R extends ConnectRecord<R>> @Nullable R event(R event, boolean expanded) throws RejectedException {
        return event;
    }

    /** As {@link #event}, for a dead letter, which is never dropped or rejected. */
    public <R extends ConnectRecord<R>> R letter(R letter) {
        return letter;
    }

    final @Nullable SourceRecord follow(Stage router, SourceRecord change) {
        BOUND.set(this);
        try {
            return router.step().apply(change);
        } finally {
            BOUND.remove();
        }
    }
}
