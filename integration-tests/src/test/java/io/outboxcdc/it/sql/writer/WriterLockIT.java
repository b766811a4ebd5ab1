package io.outboxcdc.it.sql.writer;

import io.outboxcdc.client.outbox.Outbox;
import io.outboxcdc.client.outbox.OutboxEvent;
import io.outboxcdc.it.fixture.DocumentedSql;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Aggregate locks make {@code created_at}, by which a replay sorts, follow the commit order. */
class WriterLockIT extends EachPostgresVersion {

    private static final Outbox LOCKING = Outbox.create().withAggregateLocks();

    @BeforeEach
    void install() throws SQLException {
        database.apply();
        database.run("CREATE ROLE shop LOGIN IN ROLE outbox_writer");
    }

    @Test
    void theDocumentedSqlBlocksOnlyLockingWritersOfItsAggregate() throws Exception {
        try (Connection first = begin();
                Connection second = begin();
                Statement statement = first.createStatement()) {
            statement.execute(DocumentedSql.of("how-to/write-events.md", "Lock the aggregate")
                    .get(0));
            LOCKING.append(second, event(43));
            Outbox.create().append(second, event(42));

            FutureTask<List<UUID>> waiting = blocked(second, List.of(event(42)));
            UUID earlier = LOCKING.append(first, event(42));
            first.commit();
            UUID later = waiting.get(1, TimeUnit.MINUTES).get(0);
            second.commit();

            assertThat(database.query("SELECT id FROM outbox ORDER BY created_at"))
                    .endsWith(earlier.toString(), later.toString());
        }
    }

    @Test
    void theDocumentedTimeoutEndsAThreadsWaitForItself() throws SQLException {
        String setting =
                DocumentedSql.of("how-to/write-events.md", "Lock the aggregate").get(1);
        database.run(setting.replace("'10s'", "'100ms'"));

        try (Connection first = begin();
                Connection second = DriverManager.getConnection(database.url("shop"))) {
            second.setAutoCommit(false);
            LOCKING.append(first, event(7));

            assertThatThrownBy(() -> LOCKING.append(second, event(7))).hasMessageContaining("55P03");
        }
    }

    @Test
    void aBatchLocksInSortedOrderAndWritesInItsOwn() throws Exception {
        try (Connection first = begin();
                Connection second = begin()) {
            LOCKING.lock(first, "order", "1");

            FutureTask<List<UUID>> waiting = blocked(second, List.of(event(2), event(1)));
            LOCKING.lock(first, "order", "2");
            first.rollback();
            waiting.get(1, TimeUnit.MINUTES);
            second.commit();
        }

        assertThat(database.query("SELECT aggregate_id FROM outbox ORDER BY created_at"))
                .containsExactly("2", "1");
    }

    @Test
    void tooManyAggregatesNameTheServersLimit() throws SQLException {
        List<OutboxEvent> events =
                IntStream.range(0, 100_000).mapToObj(WriterLockIT::event).toList();

        try (Connection connection = begin()) {
            assertThatThrownBy(() -> LOCKING.append(connection, events))
                    .hasMessageContainingAll("53200", "max_locks_per_transaction");
        }
    }

    @Test
    void aLockNeedsATransaction() throws SQLException {
        try (Connection connection = DriverManager.getConnection(database.url("shop"))) {
            assertThatThrownBy(() -> LOCKING.lock(connection, "order", "1")).isInstanceOf(IllegalStateException.class);
        }
    }

    private FutureTask<List<UUID>> blocked(Connection connection, List<OutboxEvent> events) {
        FutureTask<List<UUID>> append = new FutureTask<>(() -> LOCKING.append(connection, events));
        new Thread(append).start();
        await().until(() -> !database.query("SELECT 1 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted")
                .isEmpty());
        return append;
    }

    private Connection begin() throws SQLException {
        Connection connection = DriverManager.getConnection(database.url("shop") + "&options=-c%20lock_timeout=30s");
        connection.setAutoCommit(false);
        return connection;
    }

    private static OutboxEvent event(int order) {
        return OutboxEvent.of("order", Integer.toString(order)).withPayloadText("{}");
    }
}
