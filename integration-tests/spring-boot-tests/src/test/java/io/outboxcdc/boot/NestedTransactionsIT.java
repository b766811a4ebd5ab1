package io.outboxcdc.boot;

import io.outboxcdc.client.outbox.Outbox;
import io.outboxcdc.client.outbox.OutboxEvent;
import io.outboxcdc.spring.OutboxPublisher;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionTemplate;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import javax.sql.DataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

/** A thread never waits for an aggregate lock that it holds itself, and every other use of the lock is unaffected. */
class NestedTransactionsIT {

    /** Ends a wait that should not happen. */
    private static final String TIMEOUT = "&options=-c%20lock_timeout=45s";

    private static String url;
    private static ConfigurableApplicationContext context;
    private static JdbcTemplate database;
    private static OutboxPublisher outbox;

    @BeforeAll
    static void start() {
        url = Postgres.newDatabase() + TIMEOUT;
        database = Postgres.jdbc(url);
        context = Application.on(
                        RoundTripSockets.url(url, Duration.ZERO),
                        Application.WITHOUT_JPA,
                        "outbox.sql.init=without-slot",
                        "outbox.lock=typed")
                .sources(PublisherContract.Phases.class)
                .run();
        outbox = context.getBean(OutboxPublisher.class);
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @BeforeEach
    void clear() {
        database.execute("DELETE FROM outbox");
    }

    @Test
    void everyWayToLockIsRefusedAndTheOuterTransactionStillCommits() {
        var locking = new OutboxPublisher(Outbox.create().withAggregateLocks(), context.getBean(DataSource.class));
        List<OutboxEvent> batch = IntStream.range(0, 1_000)
                .mapToObj(id -> OutboxEvent.of("account", "" + id).withPayloadText("{}"))
                .toList();

        outer(() -> {
            publish(7, "outer");
            outbox.lock("account", -8);
            assertRefused("account/7", () -> inner(() -> publish(7, "inner")));
            assertRefused("account/7", () -> inner(() -> outbox.lock("account", 7)));
            assertRefused("account/7", () -> inner(() -> locking.publishAll(batch)));
            assertRefused("account/7", () -> inner(() -> inner(() -> publish(7, "innermost"))));
            assertRefused("account/-8", () -> inner(() -> context.publishEvent(new Account.Renamed(-8, "raised"))));
        });

        assertThat(names()).containsExactly("outer");
    }

    @Test
    void otherAggregatesAndRepeatedLocksCostNoRoundTrip() {
        outer(() -> {
            publish(7, "first");
            assertOneRoundTrip(() -> publish(7, "again"));
            inner(() -> assertOneRoundTrip(() -> publish(8, "other")));
            assertOneRoundTrip(() -> publish(8, "later"));
        });
        outer(() -> assertOneRoundTrip(() -> publish(7, "next")));

        assertThat(names()).containsExactly("first", "again", "other", "later", "next");
    }

    @Test
    void aNewTransactionAfterTheCommitLocksTheSameAggregate() {
        outer(() -> {
            publish(7, "outer");
            context.publishEvent(new PublisherContract.AfterCompletion(
                    () -> inner(() -> assertOneRoundTrip(() -> publish(7, "after")))));
        });

        assertThat(names()).containsExactly("outer", "after");
    }

    @Test
    void aFailedTransactionNoLongerHoldsItsLock() {
        transaction(PROPAGATION_REQUIRED).executeWithoutResult(status -> {
            publish(7, "lost");
            failAStatement();
            inner(() -> publish(7, "failure reported"));
            status.setRollbackOnly();
        });

        assertThat(names()).containsExactly("failure reported");
    }

    @Test
    void aRollbackToASavepointReleasesOnlyTheLaterLocks() {
        outer(() -> {
            publish(7, "outer");
            transaction(PROPAGATION_NESTED).executeWithoutResult(status -> {
                publish(8, "discarded");
                failAStatement();
                assertRefused("account/7", () -> inner(() -> publish(7, "refused")));
                status.setRollbackOnly();
            });
            inner(() -> publish(8, "inner"));
        });

        assertThat(names()).containsExactly("outer", "inner");
    }

    @Test
    void aSecondDataSourceConflictsOnlyInTheSameDatabase() {
        outer(() -> {
            publish(7, "outer");
            lockThrough(Postgres.newDatabase() + TIMEOUT);
            assertRefused("account/7", () -> lockThrough(url));
        });
    }

    @Test
    void anotherThreadWaitsForTheCommit() {
        AtomicReference<CompletableFuture<Void>> second = new AtomicReference<>();

        outer(() -> {
            publish(7, "first");
            second.set(CompletableFuture.runAsync(
                    () -> outer(() -> inner(() -> publish(7, "second"))), task -> new Thread(task).start()));
            ListenerFixture.eventually(() -> assertThat(
                            database.queryForList("SELECT 1 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted"))
                    .isNotEmpty());
            publish(7, "still first");
        });

        assertThat(second.get()).succeedsWithin(Program.PATIENCE);
        assertThat(names()).containsExactly("first", "still first", "second");
    }

    private static void lockThrough(String otherUrl) {
        DataSource source = new DriverManagerDataSource(otherUrl);
        var manager = new DataSourceTransactionManager(source);
        context.getAutowireCapableBeanFactory().initializeBean(manager, "otherManager");
        new TransactionTemplate(manager)
                .executeWithoutResult(status -> new OutboxPublisher(Outbox.create(), source).lock("account", 7));
    }

    private static void publish(int account, String name) {
        outbox.publish(new Account.Renamed(account, name));
    }

    private static void failAStatement() {
        assertThatThrownBy(() -> context.getBean(JdbcTemplate.class).execute("SELECT 1 / 0"))
                .isInstanceOf(DataAccessException.class);
    }

    private static void assertRefused(String aggregate, Runnable work) {
        assertThatThrownBy(work::run)
                .isInstanceOf(IllegalTransactionStateException.class)
                .hasMessageContainingAll("AGGREGATE_LOCKED_BY_CALLER", "'" + aggregate + "'");
    }

    private static void assertOneRoundTrip(Runnable work) {
        int before = RoundTripSockets.countOfThisThread();
        work.run();
        assertThat(RoundTripSockets.countOfThisThread() - before).isOne();
    }

    private static void outer(Runnable work) {
        transaction(PROPAGATION_REQUIRED).executeWithoutResult(status -> work.run());
    }

    private static void inner(Runnable work) {
        transaction(PROPAGATION_REQUIRES_NEW).executeWithoutResult(status -> work.run());
    }

    private static TransactionTemplate transaction(int propagation) {
        var template = new TransactionTemplate(context.getBean(DataSourceTransactionManager.class));
        template.setPropagationBehavior(propagation);
        return template;
    }

    private static List<String> names() {
        return database.queryForList("SELECT payload ->> 'name' FROM outbox ORDER BY created_at", String.class);
    }
}
