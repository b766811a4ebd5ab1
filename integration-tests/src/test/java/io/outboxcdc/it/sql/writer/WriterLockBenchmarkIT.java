package io.outboxcdc.it.sql.writer;

import io.outboxcdc.client.outbox.Outbox;
import io.outboxcdc.client.outbox.OutboxEvent;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import static org.assertj.core.api.Assertions.assertThat;

/** Measures single-event transactions with and without the aggregate lock, in alternating one-second rounds. */
@Tag("benchmark")
class WriterLockBenchmarkIT extends EachPostgresVersion {

    private static final int WRITERS = 4;
    private static final int ROUNDS = 7;

    private long written;

    @Test
    void costOfTheLock() throws Exception {
        database.apply();
        Outbox plain = Outbox.create();
        Outbox locking = plain.withAggregateLocks();
        for (int warmUp = 0; warmUp < 4; warmUp++) {
            rate(locking, 1_000_000);
        }

        for (int aggregates : new int[] {1_000_000, 1}) {
            double[] ratios = new double[ROUNDS];
            for (int round = 0; round < ROUNDS; round++) {
                ratios[round] = (double) rate(locking, aggregates) / rate(plain, aggregates);
            }
            Arrays.sort(ratios);
            System.out.printf(
                    "Aggregate lock, %d writers on %d aggregates: %.2f (%.2f-%.2f) of the rate without it%n",
                    WRITERS, aggregates, ratios[ROUNDS / 2], ratios[0], ratios[ROUNDS - 1]);
        }

        assertThat(database.one("SELECT count(*) FROM outbox")).isEqualTo(Long.toString(written));
    }

    private long rate(Outbox outbox, int aggregates) throws Exception {
        Callable<Long> writer = () -> writeForASecond(outbox, aggregates);
        ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
        try {
            long total = 0;
            for (Future<Long> count : threads.invokeAll(Collections.nCopies(WRITERS, writer))) {
                total += count.get();
            }
            written += total;
            return total;
        } finally {
            threads.shutdown();
        }
    }

    private long writeForASecond(Outbox outbox, int aggregates) throws SQLException {
        try (Connection connection =
                DriverManager.getConnection(database.url("postgres") + "&options=-c%20synchronous_commit=off")) {
            connection.setAutoCommit(false);
            long count = 0;
            for (long start = System.nanoTime(); System.nanoTime() - start < TimeUnit.SECONDS.toNanos(1); count++) {
                String id = Integer.toString(ThreadLocalRandom.current().nextInt(aggregates));
                outbox.append(connection, OutboxEvent.of("order", id).withPayloadText("{\"total\": 12.5}"));
                connection.commit();
            }
            return count;
        }
    }
}
