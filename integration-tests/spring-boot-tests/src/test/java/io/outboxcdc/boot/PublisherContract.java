package io.outboxcdc.boot;

import io.outboxcdc.spring.OutboxPublisher;
import io.outboxcdc.spring.test.AutoConfigureOutbox;
import io.outboxcdc.spring.test.OutboxEvents;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import java.util.concurrent.atomic.AtomicReference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/** An event is either committed with its transaction or refused, whichever transaction manager is used. */
@AutoConfigureOutbox
@Import(PublisherContract.Phases.class)
abstract class PublisherContract {

    @Autowired
    OutboxPublisher outbox;

    @Autowired
    OutboxEvents events;

    @Autowired
    TransactionTemplate transaction;

    @Autowired
    ApplicationEventPublisher application;

    record BeforeCommit(Runnable action) {}

    record AfterCompletion(Runnable action) {}

    static class Phases {
        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        void on(BeforeCommit event) {
            event.action().run();
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_COMPLETION)
        void on(AfterCompletion event) {
            event.action().run();
        }
    }

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry properties) {
        String url = Postgres.newDatabase();
        properties.add("spring.datasource.url", () -> url);
    }

    void publish() {
        outbox.publish("parcel", 42, "Sent", new Parcel.Sent("a"));
    }

    @Test
    void usesTheApplicationsMapper() {
        transaction.executeWithoutResult(status -> publish());

        events.assertOne("Sent").hasAggregate("parcel", 42).hasPayload("{parcel_label: 'a'}");
    }

    @Test
    void rollsBackWithTheTransaction() {
        transaction.executeWithoutResult(status -> {
            publish();
            events.assertOne("Sent");
            status.setRollbackOnly();
        });

        events.assertNone();
    }

    @Test
    void refusesWithoutATransaction() {
        assertRefused(catchThrowable(this::publish));
    }

    @Test
    void refusesWhileTheTransactionIsSuspended() {
        assertRefused(catchThrowable(() -> transaction.executeWithoutResult(
                outer -> with(TransactionDefinition.PROPAGATION_NOT_SUPPORTED).executeWithoutResult(inner -> {
                    events.assertNone(); // Binds a connection to the thread.
                    publish();
                }))));
    }

    @Test
    void refusesInAReadOnlyTransaction() {
        TransactionTemplate readOnly = with(TransactionDefinition.PROPAGATION_REQUIRED);
        readOnly.setReadOnly(true);

        assertRefused(catchThrowable(() -> readOnly.executeWithoutResult(status -> publish())));
    }

    @Test
    void refusesInATransactionOnAnotherDataSource(@Autowired ApplicationContext context) {
        var manager = new DataSourceTransactionManager(new DriverManagerDataSource(Postgres.newDatabase()));
        context.getAutowireCapableBeanFactory().initializeBean(manager, "otherManager");

        assertRefused(catchThrowable(() -> new TransactionTemplate(manager).executeWithoutResult(status -> {
            events.assertNone(); // Binds a connection to the thread.
            publish();
        })));
    }

    @Test
    void refusesInAnAfterCommitCallback() {
        assertRefused(catchThrowable(() -> afterCommit(this::publish)));
        assertRefused(catchThrowable(() -> afterCommit(() -> transaction.executeWithoutResult(joined -> publish()))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesInAListenerAfterCommitOrRollback(boolean rollBack) {
        AtomicReference<Throwable> thrown = new AtomicReference<>();

        transaction.executeWithoutResult(status -> {
            application.publishEvent(new AfterCompletion(() -> thrown.set(catchThrowable(this::publish))));
            if (rollBack) {
                status.setRollbackOnly();
            }
        });

        assertRefused(thrown.get());
    }

    @Test
    void publishesInANewTransactionAfterCommit() {
        afterCommit(
                () -> with(TransactionDefinition.PROPAGATION_REQUIRES_NEW).executeWithoutResult(status -> publish()));

        events.assertOne("Sent");
    }

    @Test
    void publishesAfterAnInnerTransactionAndBeforeCommit() {
        transaction.executeWithoutResult(outer -> {
            with(TransactionDefinition.PROPAGATION_REQUIRES_NEW).executeWithoutResult(inner -> publish());
            publish();
            application.publishEvent(new BeforeCommit(this::publish));
        });

        assertThat(events.all()).hasSize(3);
    }

    @Test
    void refusesToWaitForTheLockOfItsOwnSuspendedTransaction(@Autowired JdbcTemplate jdbc) {
        Throwable thrown = catchThrowable(() -> transaction.executeWithoutResult(outer -> {
            outbox.publish(new Account.Renamed(7, "outer"));
            with(TransactionDefinition.PROPAGATION_REQUIRES_NEW).executeWithoutResult(inner -> {
                jdbc.execute("SET LOCAL lock_timeout = '10s'");
                outbox.publish(new Account.Renamed(7, "inner"));
            });
        }));

        assertRefused(thrown);
        assertThat(thrown).hasMessageContainingAll("AGGREGATE_LOCKED_BY_CALLER", "account/7");
    }

    private void assertRefused(Throwable thrown) {
        assertThat(thrown).isInstanceOf(IllegalTransactionStateException.class);
        events.assertNone();
    }

    private TransactionTemplate with(int propagation) {
        return new TransactionTemplate(
                transaction.getTransactionManager(), new DefaultTransactionDefinition(propagation));
    }

    private void afterCommit(Runnable action) {
        transaction.executeWithoutResult(
                status -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public int getOrder() {
                        return HIGHEST_PRECEDENCE;
                    }

                    @Override
                    public void afterCommit() {
                        action.run();
                    }
                }));
    }
}
