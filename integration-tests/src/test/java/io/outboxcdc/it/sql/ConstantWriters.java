package io.outboxcdc.it.sql;

import org.awaitility.Awaitility;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;

/** Applications that write one transaction after the other, each on its own connection, until their first failure. */
public final class ConstantWriters implements AutoCloseable {

    /** Writes a writer's next transaction. Writers and their transactions are numbered from 0. */
    public interface Transaction {
        void write(Statement statement, int writer, int number) throws SQLException;
    }

    private static final long MOMENT = 40;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<CompletableFuture<Void>> writers = new ArrayList<>();
    private final AtomicIntegerArray written;
    private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean stopped;

    public ConstantWriters(Callable<Connection> database, int count, Transaction transaction) {
        written = new AtomicIntegerArray(count);
        IntStream.range(0, count)
                .forEach(writer ->
                        writers.add(CompletableFuture.runAsync(() -> write(database, writer, transaction), threads)));
    }

    /** @param lockTimeout the longest that any of their statements may wait for a lock, as PostgreSQL writes it */
    static ConstantWriters start(TestDatabase database, int count, String lockTimeout) {
        ConstantWriters writers = new ConstantWriters(database::connect, count, (statement, writer, number) -> {
            if (number == 0) {
                statement.execute("SET lock_timeout = '" + lockTimeout + "'");
            }
            statement.execute(Events.INSERT);
        });
        writers.awaitProgress();
        return writers;
    }

    /** Waits until they have written some more, or one has failed. */
    public void awaitProgress() {
        long before = written();
        Awaitility.await()
                .atMost(Duration.ofMinutes(3))
                .until(() -> written() > before + MOMENT || !failures.isEmpty());
    }

    public long written() {
        return IntStream.range(0, written.length()).map(written::get).sum();
    }

    public int writtenBy(int writer) {
        return written.get(writer);
    }

    public List<String> failures() {
        return List.copyOf(failures);
    }

    @Override
    public void close() {
        stopped = true;
        threads.shutdown();
        writers.forEach(writer -> writer.orTimeout(3, TimeUnit.MINUTES).join());
    }

    private void write(Callable<Connection> database, int writer, Transaction transaction) {
        try (Connection connection = database.call();
                Statement statement = connection.createStatement()) {
            while (!stopped) {
                transaction.write(statement, writer, written.get(writer));
                written.incrementAndGet(writer);
            }
        } catch (Exception e) {
            failures.add(String.valueOf(e.getMessage()));
        }
    }
}
