package io.outboxcdc.it.faults;

import dev.failsafe.RateLimiter;
import io.outboxcdc.delivery.ledger.Aggregate;
import io.outboxcdc.delivery.ledger.Ledger;
import io.outboxcdc.stack.PostgresAddress;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Writers whose transactions overlap, hold several events of several aggregates, and are rolled back now and then. They
 * go on when the database comes back.
 *
 * <p>An event is acknowledged to the ledger only after its commit returned. When the connection is lost during a commit the
 * writer asks for a row that each of its transactions has raised. As an ORM does, a writer inserts its events
 * without a lock, and then raises each aggregate's counter, which therefore has the commit order.
 */
public final class Load implements AutoCloseable {

    private static final int FEWEST_WRITERS = 4;
    /** Of each writer, which waits for the disk at each commit. */
    private static final int TRANSACTIONS_PER_SECOND = 60;

    private static final int AGGREGATES = 40;
    private static final int ROLLBACK_ONE_IN = 12;
    private static final int MOST_EVENTS = 4;
    private static final List<String> TYPES = List.of("order", "customer", "invoice");

    /** Committed, on average: some transactions are rolled back, and the others hold an event and a half. */
    static final double EVENTS_PER_TRANSACTION = 1.5 * (ROLLBACK_ONE_IN - 1) / ROLLBACK_ONE_IN;

    private final PostgresAddress database;
    private final Ledger ledger;
    private final FlowWatch flow;
    private final RateLimiter<Object> rate;
    private final Random seeds;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean stopped;

    private Load(PostgresAddress database, Ledger ledger, FlowWatch flow, double transactionsPerSecond, long seed) {
        this.database = database;
        this.ledger = ledger;
        this.flow = flow;
        this.rate = RateLimiter.smoothBuilder(Duration.ofNanos((long) (1_000_000_000 / transactionsPerSecond)))
                .build();
        this.seeds = new Random(seed);
    }

    /** Starts to write, at a rate of all writers together; an event and a half to a transaction, on average. */
    public static Load start(
            PostgresAddress database, Ledger ledger, FlowWatch flow, double transactionsPerSecond, long seed)
            throws SQLException {
        createAggregates(database);
        Load load = new Load(database, ledger, flow, transactionsPerSecond, seed);
        int writers = Math.max(FEWEST_WRITERS, (int) transactionsPerSecond / TRANSACTIONS_PER_SECOND);
        for (int i = 0; i < writers; i++) {
            load.threads.execute(load.new Writer(new Random(load.seeds.nextLong())));
        }
        return load;
    }

    /** Commits one more event, with this text in its payload. */
    UUID write(Aggregate aggregate, String text, String headers) throws SQLException {
        try (Connection connection = database.connect()) {
            connection.setAutoCommit(false);
            UUID id = insert(connection, aggregate, text, headers);
            long version = raise(connection, aggregate);
            connection.commit();
            ledger.committed(id, aggregate, version);
            return id;
        }
    }

    /** Ends the writers after their current transaction; what they acknowledged is then complete. */
    @Override
    public void close() {
        stopped = true;
        threads.shutdown();
        try {
            if (!threads.awaitTermination(3, TimeUnit.MINUTES)) {
                throw new IllegalStateException("A writer hangs in its transaction for three minutes.");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    static void createAggregates(PostgresAddress database) throws SQLException {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("""
                    CREATE TABLE IF NOT EXISTS public.aggregate (
                        type text, id text, version bigint NOT NULL, PRIMARY KEY (type, id))""");
        }
    }

    /** Its own row tells how many of its transactions are committed. */
    private final class Writer implements Runnable {

        private final Random random;
        private final Aggregate itself =
                new Aggregate("writer", UUID.randomUUID().toString());
        private @Nullable InDoubt inDoubt;

        private Writer(Random random) {
            this.random = random;
        }

        @Override
        public void run() {
            while (!stopped || inDoubt != null) {
                try (Connection connection = database.connect()) {
                    connection.setAutoCommit(false);
                    if (inDoubt != null) {
                        settle(connection, inDoubt);
                    }
                    while (!stopped) {
                        rate.acquirePermit();
                        transact(connection);
                    }
                } catch (SQLException e) {
                    // The database is away, which may be the very fault of the trial: try again, at the load's pace.
                    pause(100);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return;
                }
            }
        }

        private void transact(Connection connection) throws SQLException {
            long number = raise(connection, itself);
            Map<Aggregate, UUID> inserted = new LinkedHashMap<>();
            for (Aggregate aggregate : choose(random)) {
                inserted.put(aggregate, insert(connection, aggregate, "x".repeat(200), "{}"));
                if (random.nextInt(4) == 0) {
                    pause(random.nextInt(10));
                }
            }
            List<Written> events = new ArrayList<>();
            for (Map.Entry<Aggregate, UUID> event : inserted.entrySet()) {
                events.add(new Written(event.getValue(), event.getKey(), raise(connection, event.getKey())));
            }
            if (random.nextInt(ROLLBACK_ONE_IN) == 0) {
                connection.rollback();
                events.forEach(event -> ledger.rolledBack(event.id));
                return;
            }
            flow.commitIsSent(events.stream().map(Written::id).toList());
            inDoubt = new InDoubt(number, events);
            connection.commit();
            settle(inDoubt, true);
        }

        /** Waits for the transaction if the server still has it. */
        private void settle(Connection connection, InDoubt transaction) throws SQLException {
            try (PreparedStatement query = connection.prepareStatement(
                    "SELECT version = ? FROM public.aggregate WHERE type = ? AND id = ? FOR UPDATE")) {
                query.setLong(1, transaction.number);
                query.setString(2, itself.type());
                query.setString(3, itself.id());
                try (ResultSet row = query.executeQuery()) {
                    settle(transaction, row.next() && row.getBoolean(1));
                }
            }
            connection.commit();
        }

        private void settle(InDoubt transaction, boolean committed) {
            for (Written event : transaction.events) {
                if (committed) {
                    ledger.committed(event.id, event.aggregate, event.version);
                } else {
                    ledger.rolledBack(event.id);
                }
            }
            inDoubt = null;
        }
    }

    /** In one order for all writers, so that none waits for another in a circle. */
    private static List<Aggregate> choose(Random random) {
        TreeSet<Integer> numbers = new TreeSet<>();
        int events = random.nextInt(3) == 0 ? 1 + random.nextInt(MOST_EVENTS) : 1;
        while (numbers.size() < events) {
            numbers.add(random.nextInt(AGGREGATES));
        }
        return numbers.stream()
                .map(number -> new Aggregate(TYPES.get(number % TYPES.size()), "a" + number))
                .toList();
    }

    private static long raise(Connection connection, Aggregate aggregate) throws SQLException {
        try (PreparedStatement raise = connection.prepareStatement("""
                INSERT INTO public.aggregate AS a VALUES (?, ?, 1)
                ON CONFLICT (type, id) DO UPDATE SET version = a.version + 1 RETURNING version""")) {
            raise.setString(1, aggregate.type());
            raise.setString(2, aggregate.id());
            try (ResultSet row = raise.executeQuery()) {
                row.next();
                return row.getLong(1);
            }
        }
    }

    private static UUID insert(Connection connection, Aggregate aggregate, String text, String headers)
            throws SQLException {
        UUID id = UUID.randomUUID();
        try (PreparedStatement insert = connection.prepareStatement("""
                INSERT INTO public.outbox (id, aggregate_type, aggregate_id, event_type, payload, headers)
                VALUES (?, ?, ?, 'Changed', jsonb_build_object('text', ?), ?::jsonb)""")) {
            insert.setObject(1, id);
            insert.setString(2, aggregate.type());
            insert.setString(3, aggregate.id());
            insert.setString(4, text);
            insert.setString(5, headers);
            insert.executeUpdate();
        }
        return id;
    }

    private static void pause(long milliseconds) {
        try {
            Thread.sleep(milliseconds);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private record Written(UUID id, Aggregate aggregate, long version) {}

    /** A transaction whose COMMIT was sent and not answered yet. */
    private record InDoubt(long number, List<Written> events) {}
}
