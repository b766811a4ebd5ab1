package io.outboxcdc.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.util.Assert;

import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Refuses to write an event object that is already an event, because the copy would get a new id and pass every inbox. Ignoring
 * the second write would lose its headers, and the event itself after a rollback to a savepoint.
 */
@SuppressWarnings("ReferenceEquality") // Two equal events are still two events.
final class EventOrigins {

    /** The payload that this thread's inbox listener is handling. */
    static final ThreadLocal<@Nullable Object> RECEIVED = new ThreadLocal<>();

    private static final ThreadLocal<@Nullable Object> RAISED = new ThreadLocal<>();

    /** For each transaction, whether an object was raised or else published. */
    private static final Map<ConnectionHolder, Map<Identity, Boolean>> WRITTEN =
            Collections.synchronizedMap(new WeakHashMap<>());

    private EventOrigins() {}

    /** Runs the write of a raised event. */
    static void raise(Object event, Runnable write) {
        Assert.state(
                event != RECEIVED.get(),
                () -> "EVENT_PUBLISHED_TWICE: raising the received "
                        + event.getClass().getName()
                        + " would publish it again with a new id. Raise an object of another class.");
        RAISED.set(event);
        try {
            write.run();
        } finally {
            RAISED.remove();
        }
    }

    static void beforeWrite(ConnectionHolder transaction, Object event) {
        boolean raised = event == RAISED.get();
        Boolean earlier = WRITTEN.computeIfAbsent(transaction, holder -> new HashMap<>())
                .putIfAbsent(new Identity(event), raised);
        Assert.state(
                earlier == null || earlier == raised,
                () -> "EVENT_PUBLISHED_TWICE: one " + event.getClass().getName() + " is both raised and passed to"
                        + " publish in this transaction. Raising it already publishes it, so remove the call of publish.");
    }

    /** Weak, so that a bulk transaction does not retain its events. */
    private static final class Identity extends WeakReference<Object> {
        private final int hash;

        Identity(Object event) {
            super(event);
            this.hash = System.identityHashCode(event);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Identity identity && hash == identity.hash && get() == identity.get();
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}
