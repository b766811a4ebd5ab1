package io.outboxcdc.demo.run;

import dev.failsafe.Failsafe;
import dev.failsafe.FailsafeException;
import dev.failsafe.RateLimiter;
import dev.failsafe.RetryPolicy;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.delivery.ledger.Ledger;
import io.outboxcdc.stack.PostgresAddress;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Concurrent writers that contend for the same rows. About one transaction in twelve rolls back. The ledger records both outcomes. */
public final class OrderWriters implements AutoCloseable {

    private static final int WRITERS = 4;
    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(2);

    private final PostgresAddress database;
    private final Ledger ledger;
    private final CommitClock clock;
    private final OutagePolicy outages;
    private final AtomicBoolean failing = new AtomicBoolean();
    private final AtomicLong budget;
    private final RateLimiter<Object> rate;
    private final ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    private final List<CompletableFuture<Void>> writers = new ArrayList<>();
    private volatile boolean stopped;

    private OrderWriters(
            PostgresAddress database,
            Ledger ledger,
            CommitClock clock,
            long events,
            double transactionsPerSecond,
            OutagePolicy outages) {
        this.database = database;
        this.ledger = ledger;
        this.clock = clock;
        this.outages = outages;
        this.budget = new AtomicLong(events);
        this.rate = RateLimiter.smoothBuilder(Duration.ofNanos((long) (1_000_000_000 / transactionsPerSecond)))
                .build();
    }

    /**
     * Starts to write.
     *
     * @param events how many events to commit, exactly
     * @param transactionsPerSecond the rate of all writers together
     */
    public static OrderWriters start(
            PostgresAddress database,
            Ledger ledger,
            CommitClock clock,
            long events,
            double transactionsPerSecond,
            OutagePolicy outages) {
        OrderWriters writers = new OrderWriters(database, ledger, clock, events, transactionsPerSecond, outages);
        for (int i = 0; i < WRITERS; i++) {
            writers.writers.add(CompletableFuture.runAsync(writers::write, writers.threads));
        }
        return writers;
    }

    /**
     * Waits until all events are committed.
     *
     * @return false when that took longer than the given time
     * @throws CommandFailure when a writer failed
     */
    public boolean await(Duration atMost) throws InterruptedException {
        try {
            CompletableFuture.allOf(writers.toArray(CompletableFuture[]::new))
                    .get(atMost.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new CommandFailure("an order could not be written: " + cause.getMessage(), cause);
        }
    }

    /** Lets the writers commit their current transaction, and start no other. */
    void finish() {
        stopped = true;
    }

    /** Ends the writers after their current transaction. */
    @Override
    public void close() {
        stopped = true;
        threads.shutdownNow();
        CompletableFuture.allOf(writers.toArray(CompletableFuture[]::new))
                .handle((done, failure) -> null)
                .join();
    }

    private void write() {
        RetryPolicy<Object> retry = retry();
        try (OrderWriter writer = new OrderWriter(database, ledger, clock, budget)) {
            while (!stopped && budget.get() > 0) {
                rate.acquirePermit();
                Failsafe.with(retry).run(writer::write);
                if (failing.compareAndSet(true, false)) {
                    outages.told().accept("The database accepts writes again.");
                }
            }
        } catch (FailsafeException e) {
            if (!stopped) {
                throw new CompletionException(e.getCause());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private RetryPolicy<Object> retry() {
        if (outages.retryTimeout().isZero()) {
            return RetryPolicy.builder().withMaxRetries(0).build();
        }
        return RetryPolicy.builder()
                .handle(SQLException.class)
                .withBackoff(FIRST_PAUSE, LONGEST_PAUSE)
                .withMaxRetries(-1)
                .withMaxDuration(outages.retryTimeout())
                .onFailedAttempt(attempt -> tell(attempt.getLastException()))
                .build();
    }

    private void tell(Throwable failure) {
        if (!stopped && failing.compareAndSet(false, true)) {
            outages.told()
                    .accept("Retrying an order that was not written: "
                            + String.valueOf(failure.getMessage())
                                    .lines()
                                    .findFirst()
                                    .orElse(""));
        }
    }
}
