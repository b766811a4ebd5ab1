package io.outboxcdc.spring;

import io.outboxcdc.client.outbox.OutboxEvent;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

import java.util.Optional;

/**
 * Writes application events that have {@link AggregateEvent}, or that Spring Modulith externalizes, to the outbox at once.
 * Deferring them to BEFORE_COMMIT would
 * miss those raised during the commit, and keep those of a savepoint that was rolled back.
 */
final class AggregateEventListener implements ApplicationListener<ApplicationEvent>, PriorityOrdered {

    private static final boolean MODULITH = ClassUtils.isPresent(
            "org.springframework.modulith.events.EventExternalizationConfiguration",
            AggregateEventListener.class.getClassLoader());

    private final ApplicationContext context;
    private final SingletonSupplier<OutboxPublisher> publisher;
    private final SingletonSupplier<ExternalizedEvents> externalized;

    AggregateEventListener(ConfigurableApplicationContext context) {
        this.context = context;
        this.externalized = SingletonSupplier.of(() -> new ExternalizedEvents(context));
        this.publisher = SingletonSupplier.of(
                () -> context.getBeanProvider(OutboxPublisher.class).getIfUnique(() -> {
                    throw new IllegalStateException(
                            "Raising an @AggregateEvent or an @Externalized event needs one OutboxPublisher bean,"
                                    + " and so a JDBC DataSource. With R2DBC, insert the event yourself: see docs/how-to/write-events.md#r2dbc."
                                    + " With several, mark a DataSource or an OutboxPublisher as @Primary, or call publish directly.");
                }));
    }

    @Override
    public void onApplicationEvent(ApplicationEvent raised) {
        Object event = raised instanceof PayloadApplicationEvent<?> wrapper ? wrapper.getPayload() : raised;
        try {
            write(event);
        } catch (RuntimeException e) {
            preventCommitIfSwallowed(e);
            throw e;
        }
    }

    void checkAtStartup() {
        if (MODULITH) {
            externalized.obtain().checkAtStartup();
        }
    }

    /** An event with both annotations is written once. {@link AggregateEvent} routes it if it has an aggregate type. */
    private void write(Object event) {
        Optional<EventDescriptor> descriptor = EventDescriptor.of(event.getClass());
        boolean routed =
                descriptor.filter(each -> !each.aggregateType().isEmpty()).isPresent();
        if (!routed && MODULITH && externalized.obtain().selects(event)) {
            OutboxEvent mapped = externalized.obtain().toEvent(event);
            EventOrigins.raise(event, () -> publisher.obtain().publishTyped(event, mapped));
        } else if (descriptor.isPresent()) {
            EventOrigins.raise(event, () -> publisher.obtain().publish(event));
        }
    }

    /** A multicaster's {@code ErrorHandler} can hide the failure from the code that raised the event. */
    private void preventCommitIfSwallowed(RuntimeException failure) {
        if (TransactionSynchronizationManager.isSynchronizationActive()
                && context.getBean(AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME)
                        instanceof SimpleApplicationEventMulticaster multicaster
                && new DirectFieldAccessor(multicaster).getPropertyValue("errorHandler") != null) {
            CommitVeto.add(failure);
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
