package io.outboxcdc.boot;

import io.outboxcdc.client.outbox.OutboxEvent;
import io.outboxcdc.spring.OutboxPublisher;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The starter locks only where the order needs it, and a bulk transaction does not fill the server's lock table. */
@Tag("full")
class AggregateLocksIT {

    private static final String LOCKS = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'";

    /** More aggregates than the lock table of a default server can hold. */
    private static final int BULK = 20_000;

    private ConfigurableApplicationContext context;
    private JdbcTemplate database;

    @AfterEach
    void stop() {
        context.close();
    }

    @Test
    @Tag("ci")
    void commitTimestampsReplaceTheLock() throws IOException {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.builder()
                .setServerConfig("track_commit_timestamp", "on")
                .setPGStartupWait(Program.PATIENCE)
                .start()) {
            String url = postgres.getJdbcUrl("postgres", "postgres");
            start(url);
            assertThat(locksOfAnEvent()).isZero();

            start(url, "outbox.lock=typed");
            assertThat(locksOfAnEvent()).isPositive();

            database.execute("ALTER TABLE outbox ADD published_at timestamptz");
            start(url, "outbox.sql.init=never");
            assertThat(locksOfAnEvent()).as("the relay does not read them").isPositive();
            context.close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ENABLE TRIGGER outbox_number_at_commit, false",
        "DISABLE TRIGGER outbox_number_at_commit, true",
        "ALTER published_at SET DEFAULT now(), true"
    })
    void numberingAtCommitReplacesTheLockWhileItIsInEffect(String change, boolean locks) {
        start(Postgres.newDatabase(), "outbox.sql.settings.polling=on");
        database.execute("ALTER TABLE outbox " + change);

        assertThat(locksOfAnEvent() > 0).isEqualTo(locks);
    }

    @Test
    @Tag("ci")
    void aBulkTransactionCommitsAndALaterWriterWaitsForIt() throws IOException {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.builder()
                .setServerConfig("max_connections", "100")
                .setPGStartupWait(Program.PATIENCE)
                .start()) {
            start(postgres.getJdbcUrl("postgres", "postgres"));

            CompletableFuture<Void> later = transaction().execute(status -> {
                IntStream.range(0, BULK).forEach(id -> publish(id, "bulk"));
                assertThat(context.getBean(JdbcTemplate.class).queryForObject("SHOW lock_timeout", String.class))
                        .isEqualTo("0");
                assertThatThrownBy(() -> commit(BULK - 1, "nested")).hasMessageContaining("AGGREGATE_LOCKED_BY_CALLER");
                CompletableFuture<Void> writer =
                        CompletableFuture.runAsync(() -> commit(BULK - 1, "later"), task -> new Thread(task).start());
                awaitWaiter();
                publish(BULK - 1, "last of the bulk");
                return writer;
            });

            assertThat(later).succeedsWithin(Program.PATIENCE);
            assertThat(database.queryForList("SELECT payload ->> 'name' FROM outbox ORDER BY created_at", String.class))
                    .hasSize(BULK + 2)
                    .endsWith("bulk", "last of the bulk", "later");
            context.close();
        }
    }

    @Test
    void aBulkTransactionWaitsForAnEarlierWriter() {
        start(Postgres.newDatabase(), "outbox.lock=always");
        List<OutboxEvent> events = IntStream.range(0, BULK)
                .mapToObj(id -> OutboxEvent.of("account", "" + id).withPayloadText("{}"))
                .toList();
        Runnable bulk = () -> transaction()
                .executeWithoutResult(
                        status -> context.getBean(OutboxPublisher.class).publishAll(events));

        CompletableFuture<Void> later = transaction().execute(status -> {
            publish(7, "first");
            CompletableFuture<Void> writer = CompletableFuture.runAsync(bulk, task -> new Thread(task).start());
            awaitWaiter();
            publish(8, "second");
            return writer;
        });

        assertThat(later).succeedsWithin(Program.PATIENCE);
        assertThat(database.queryForList("SELECT payload ->> 'name' FROM outbox ORDER BY created_at", String.class))
                .hasSize(BULK + 2)
                .startsWith("first", "second");
    }

    @Test
    void aMissingTableIsReportedWithTheWayToInstallIt() {
        start(Postgres.newDatabase(), "outbox.sql.init=never");

        assertThatThrownBy(() -> commit(1, "a")).hasMessageContainingAll("outboxctl schema apply", "outbox.sql.init");
    }

    private void start(String url, String... properties) {
        if (context != null) {
            context.close();
        }
        database = Postgres.jdbc(url);
        context = Application.on(url, Application.WITHOUT_JPA, "outbox.sql.init=without-slot")
                .properties(properties)
                .run();
    }

    private int locksOfAnEvent() {
        return transaction().execute(status -> {
            publish(1, "a");
            return database.queryForObject(LOCKS + " AND mode = 'ExclusiveLock'", Integer.class);
        });
    }

    private void awaitWaiter() {
        ListenerFixture.eventually(() -> assertThat(database.queryForObject(LOCKS + " AND NOT granted", Integer.class))
                .isOne());
    }

    private void commit(int account, String name) {
        transaction().executeWithoutResult(status -> publish(account, name));
    }

    private void publish(int account, String name) {
        context.getBean(OutboxPublisher.class).publish(new Account.Renamed(account, name));
    }

    private TransactionTemplate transaction() {
        var template = new TransactionTemplate(context.getBean(DataSourceTransactionManager.class));
        template.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        return template;
    }
}
