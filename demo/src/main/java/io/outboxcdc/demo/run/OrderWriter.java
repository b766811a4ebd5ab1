package io.outboxcdc.demo.run;

import io.outboxcdc.delivery.ledger.Ledger;
import io.outboxcdc.sql.internal.task.Jdbc;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.stack.PostgresAddress;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Writes orders, and reconnects after a failure. The outcome of an unanswered commit is read back for the ledger. Not thread-safe. */
final class OrderWriter implements AutoCloseable {

    /** A transaction whose commit was sent and not answered, by its number among those of this writer. */
    private record InDoubt(long number, List<OrderTransaction.Appended> events) {}

    private static final int ROLLBACK_ONE_IN = 12;
    private static final int ANSWER_MILLIS = 60_000;

    private final PostgresAddress database;
    private final Ledger ledger;
    private final CommitClock clock;
    private final AtomicLong budget;
    /** The id of this writer's row. Each of its transactions updates that row, which therefore shows whether one committed. */
    private final UUID id = UUID.randomUUID();

    private long transactions;
    private boolean hasCommitted;
    private @Nullable Connection open;
    private @Nullable InDoubt inDoubt;

    /** @param budget how many events all writers may still commit */
    OrderWriter(PostgresAddress database, Ledger ledger, CommitClock clock, AtomicLong budget) {
        this.database = database;
        this.ledger = ledger;
        this.clock = clock;
        this.budget = budget;
    }

    /**
     * Writes one transaction, or resolves the previous one if its outcome is unknown.
     *
     * @throws SQLException if the transaction failed; call this again
     */
    void write() throws SQLException {
        try {
            Connection connection = connection();
            if (inDoubt == null) {
                write(connection);
            } else {
                settle(connection, inDoubt);
            }
        } catch (SQLException e) {
            disconnect();
            throw e;
        }
    }

    /** Tries once more to resolve an unanswered commit. If the database is unavailable, the commit stays out of the ledger. */
    @Override
    public void close() {
        // An interrupt stops the writers, but must not abort this connection attempt.
        boolean interrupted = Thread.interrupted();
        try {
            if (inDoubt != null) {
                settle(connection(), inDoubt);
            }
        } catch (SQLException e) {
            inDoubt = null;
        } finally {
            disconnect();
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void disconnect() {
        try (Connection closing = open) {
            open = null;
        } catch (SQLException e) {
            // The connection was already broken.
            open = null;
        }
    }

    private Connection connection() throws SQLException {
        if (open == null) {
            open = database.connect();
            open.setNetworkTimeout(Runnable::run, ANSWER_MILLIS);
            DemoSchema.enter(open);
            Jdbc.execute(open, "INSERT INTO outbox_demo.writer (id) VALUES (?) ON CONFLICT DO NOTHING", id);
            SqlTransactions.begin(open);
        }
        return open;
    }

    private void write(Connection connection) throws SQLException {
        transactions++;
        Jdbc.execute(connection, "UPDATE outbox_demo.writer SET transactions = ? WHERE id = ?", transactions, id);
        OrderTransaction transaction = new OrderTransaction(connection);
        fill(transaction);
        List<OrderTransaction.Appended> events = transaction.appended();
        if (ThreadLocalRandom.current().nextInt(ROLLBACK_ONE_IN) == 0 || !take(events.size())) {
            connection.rollback();
            events.forEach(event -> ledger.rolledBack(event.id()));
            return;
        }
        clock.commitIsSent(events.stream().map(OrderTransaction.Appended::id).toList());
        inDoubt = new InDoubt(transactions, events);
        connection.commit();
        committed(events);
    }

    private void settle(Connection connection, InDoubt doubt) throws SQLException {
        // If the transaction is still running, this waits for its lock on the row.
        boolean committed = Jdbc.list(
                        connection,
                        "SELECT transactions FROM outbox_demo.writer WHERE id = ? FOR UPDATE",
                        row -> row.getLong(1),
                        id)
                .contains(doubt.number());
        connection.commit();
        if (committed) {
            committed(doubt.events());
        } else {
            doubt.events().forEach(event -> ledger.rolledBack(event.id()));
            budget.addAndGet(doubt.events().size());
            inDoubt = null;
        }
    }

    private void committed(List<OrderTransaction.Appended> events) {
        events.forEach(event -> ledger.committed(event.id(), event.aggregate(), event.version()));
        hasCommitted = true;
        inDoubt = null;
    }

    private void fill(OrderTransaction transaction) throws SQLException {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        String customer = "C" + (1 + random.nextInt(DemoSchema.CUSTOMERS));
        // An order comes first, so that the shortest run shows both topics.
        if (budget.get() >= OrderTransaction.EVENTS_OF_AN_ORDER && (!hasCommitted || random.nextInt(4) == 0)) {
            transaction.placeOrder(customer);
        } else if (random.nextInt(4) == 0 || !transaction.advanceOrder()) {
            transaction.changeAddress(customer);
        }
    }

    private boolean take(int events) {
        return budget.getAndUpdate(left -> left >= events ? left - events : left) >= events;
    }
}
