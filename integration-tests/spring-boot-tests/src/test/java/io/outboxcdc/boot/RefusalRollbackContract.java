package io.outboxcdc.boot;

import io.outboxcdc.boot.PublisherContract.BeforeCommit;
import io.outboxcdc.spring.OutboxPublisher;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import java.util.List;
import javax.sql.DataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

/**
 * Spring skips the rollback after a {@code TransactionException} from a before-commit callback. The pool has its default of
 * auto-commit, so restoring that mode would commit the business row without its event.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class RefusalRollbackContract {

    ConfigurableApplicationContext context;
    JdbcTemplate database;
    OutboxPublisher outbox;

    abstract String[] properties();

    /** A transaction manager like the application's, which is not a bean. */
    abstract PlatformTransactionManager newManager();

    @BeforeAll
    void start() {
        String url = Postgres.newDatabase() + "&options=-c%20lock_timeout=45s";
        database = Postgres.jdbc(url);
        context = Application.on(url, "outbox.sql.init=without-slot")
                .properties(properties())
                .sources(PublisherContract.Phases.class, RaisedEventsIT.SwallowingMulticaster.class)
                .run("--spring.datasource.hikari.auto-commit=true");
        outbox = context.getBean(OutboxPublisher.class);
        database.execute(Account.TABLE);
    }

    @AfterAll
    void stop() {
        context.close();
    }

    /** Also ends what a failed test has left open. */
    @BeforeEach
    void clear() {
        database.execute("""
                SELECT pg_terminate_backend(pid) FROM pg_stat_activity
                WHERE datname = current_database() AND state LIKE 'idle in transaction%';
                DELETE FROM outbox; DELETE FROM parcel; DELETE FROM account""");
    }

    @Test
    void aRefusedLockBeforeTheCommitRollsBackBothTransactions() {
        Throwable thrown = catchThrowable(() -> transaction().executeWithoutResult(outer -> {
            publish();
            saveThenBeforeCommit(inner(), this::publish);
        }));

        assertRolledBack(thrown, IllegalTransactionStateException.class);
    }

    @Test
    void soDoesOneThatAnInnerTransactionThrowsIntoTheCommit() {
        Throwable thrown = catchThrowable(() -> saveThenBeforeCommit(transaction(), () -> {
            publish();
            inner().executeWithoutResult(status -> publish());
        }));

        assertRolledBack(thrown, IllegalTransactionStateException.class);
    }

    @Test
    void aReadOnlyTransactionEndsAndRollsItsCallerBack() {
        TransactionTemplate readOnly = inner();
        readOnly.setReadOnly(true);

        Throwable thrown = catchThrowable(() -> saveThenBeforeCommit(
                transaction(),
                () -> readOnly.executeWithoutResult(status -> context.publishEvent(new BeforeCommit(this::publish)))));

        assertRolledBack(thrown, IllegalTransactionStateException.class);
    }

    @Test
    void aTransactionThatTimesOutBeforeItsEventRollsBack() {
        Throwable thrown = catchThrowable(() -> saveThenBeforeCommit(transaction(), () -> {
            Object holder = TransactionSynchronizationManager.getResource(context.getBean(DataSource.class));
            ((ConnectionHolder) holder).setTimeoutInMillis(-1_000);
            publish();
        }));

        assertRolledBack(thrown, TransactionTimedOutException.class);
    }

    @Test
    void theTransactionOfAManagerThatIsNotABeanRollsBack() {
        Throwable thrown =
                catchThrowable(() -> saveThenBeforeCommit(new TransactionTemplate(newManager()), this::publish));

        assertRolledBack(thrown, IllegalTransactionStateException.class);
    }

    @Test
    void aRefusalThatAnErrorHandlerSwallowsRollsBack() {
        Throwable thrown = catchThrowable(() -> transaction().executeWithoutResult(outer -> {
            publish();
            inner().executeWithoutResult(status -> {
                save();
                context.publishEvent(new Account.Renamed(7, "raised"));
            });
        }));

        assertRolledBack(thrown, IllegalTransactionStateException.class);
    }

    @Test
    void soDoesOneThatItSwallowsDuringTheCommit() {
        Throwable invalid = catchThrowable(
                () -> saveThenBeforeCommit(transaction(), () -> context.publishEvent(new TypedPublisherIT.Keyless())));
        assertRolledBack(invalid, IllegalArgumentException.class);

        Throwable locked = catchThrowable(() -> transaction().executeWithoutResult(outer -> {
            publish();
            saveThenBeforeCommit(inner(), () -> context.publishEvent(new Account.Renamed(7, "raised")));
        }));
        assertRolledBack(locked, IllegalTransactionStateException.class);
    }

    @Test
    void aListenerThatCatchesTheRefusalStillCommits() {
        saveThenBeforeCommit(transaction(), () -> {
            publish();
            assertThatThrownBy(() -> inner().executeWithoutResult(status -> publish()))
                    .isInstanceOf(IllegalTransactionStateException.class);
        });

        assertThat(rows()).containsExactlyInAnyOrder("parcel", "outbox");
    }

    @Test
    void aCallerThatCatchesTheRefusalKeepsOnlyItsOwnTransaction() {
        transaction().executeWithoutResult(outer -> {
            publish();
            assertThatThrownBy(() -> saveThenBeforeCommit(inner(), this::publish))
                    .isInstanceOf(IllegalTransactionStateException.class);
        });

        assertThat(rows()).containsExactly("outbox");
    }

    void assertRolledBack(Throwable thrown, Class<? extends Throwable> type) {
        assertThat(rows()).isEmpty();
        assertThat(
                        database.queryForList(
                                "SELECT query FROM pg_stat_activity WHERE datname = current_database() AND state LIKE 'idle in%'"))
                .isEmpty();
        assertThat(thrown).isInstanceOf(type);
    }

    TransactionTemplate transaction() {
        return new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
    }

    private TransactionTemplate inner() {
        TransactionTemplate inner = transaction();
        inner.setPropagationBehavior(PROPAGATION_REQUIRES_NEW);
        return inner;
    }

    private void saveThenBeforeCommit(TransactionTemplate transaction, Runnable listener) {
        transaction.executeWithoutResult(status -> {
            save();
            context.publishEvent(new BeforeCommit(listener));
        });
    }

    private void save() {
        context.getBean(JdbcTemplate.class).update("INSERT INTO parcel VALUES ('a')");
    }

    private void publish() {
        outbox.publish(new Account.Renamed(7, "name"));
    }

    /** The table of each committed row. */
    private List<String> rows() {
        return database.queryForList(
                "SELECT 'parcel' FROM parcel UNION ALL SELECT 'account' FROM account UNION ALL SELECT 'outbox' FROM outbox",
                String.class);
    }
}
