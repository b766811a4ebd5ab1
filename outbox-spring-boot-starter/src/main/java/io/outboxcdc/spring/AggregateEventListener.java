package io.outboxcdc.spring;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.core.PriorityOrdered;
import org.springframework.util.function.SingletonSupplier;

/**
 * Writes application events that have {@link AggregateEvent} to the outbox at once. Deferring them to BEFORE_COMMIT would
 * miss those raised during the commit, and keep those of a savepoint that was rolled back.
 */
final class AggregateEventListener implements ApplicationListener<ApplicationEvent>, PriorityOrdered {

    private final SingletonSupplier<OutboxPublisher> publisher;

    AggregateEventListener(ObjectProvider<OutboxPublisher> publishers) {
        this.publisher = SingletonSupplier.of(() -> publishers.getIfUnique(() -> {
            throw new IllegalStateException("Raising an @AggregateEvent needs one OutboxPublisher bean."
                    + " Mark a DataSource or an OutboxPublisher as @Primary, or call publish directly.");
        }));
    }

    @Override
    public void onApplicationEvent(ApplicationEvent raised) {
        Object event = raised instanceof PayloadApplicationEvent<?> wrapper ? wrapper.getPayload() : raised;
        if (EventDescriptor.of(event.getClass()).isPresent()) {
            publisher.obtain().publish(event);
        }
    }

    /** Stays in the transaction's thread even if the multicaster has an executor. */
    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    /** Runs first, so that an event precedes those that other listeners raise in response. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
