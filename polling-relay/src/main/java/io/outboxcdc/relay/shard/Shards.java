package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.core.FairShare;
import io.outboxcdc.relay.database.Lease;
import io.outboxcdc.relay.database.OutboxLayout;
import io.outboxcdc.relay.database.ShardRows;
import io.outboxcdc.relay.database.ShardTable;
import io.outboxcdc.relay.database.Statements;
import io.outboxcdc.relay.serve.RelayMetric;
import io.outboxcdc.sql.internal.task.store.RowSecurity;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs a worker for each shard in this instance's fair share. One thread must call {@link #tick()} several times per
 * lease duration. The other methods are thread-safe.
 */
public final class Shards implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Shards.class);
    private static final Duration STOP = Duration.ofSeconds(20);
    private static final String NOT_RESPONDING = "the database is not responding";

    private final RelayContext context;
    private final String instance;
    private final Map<Integer, ShardWorker> workers = new ConcurrentHashMap<>();
    private @Nullable Connection connection;
    private boolean takenOver;
    private volatile String databaseProblem = "";
    private volatile boolean withdrawn;
    private volatile boolean closed;
    private volatile Lag lag = new Lag(Duration.ZERO, Instant.now());
    private volatile long renewedNanos = System.nanoTime();

    /** Owns no shards until the first {@link #tick()}. */
    public Shards(RelayContext context, String instance) {
        this.context = context;
        this.instance = instance;
    }

    /**
     * Renews leases, and acquires or releases shards. It never throws, because that would cancel its schedule while the
     * workers keep running.
     */
    public void tick() {
        try {
            Connection current = connection();
            context.configuration().database().requireAllRows(current);
            requireSameShards(current);
            Statements sql = new Statements(current, context.table());
            if (withdrawn) {
                // No worker is left to notice that the address leads to the right cluster again.
                context.cluster().refresh(sql);
            }
            Optional<String> mismatch = context.cluster().compare(sql);
            withdrawn = mismatch.isPresent();
            if (mismatch.isPresent()) {
                withdraw(table(current), mismatch.get());
                return;
            }
            share(table(current));
            logPublisherChange(current);
            renewedNanos = System.nanoTime();
            databaseProblem = "";
        } catch (RowSecurity.HiddenRowsException e) {
            // Publishing only the visible events could reorder an aggregate.
            workers.values().forEach(ShardWorker::stop);
            databaseProblem = String.valueOf(e.getMessage());
            LOG.error("Publishing is suspended. {}", databaseProblem);
        } catch (SQLException | RuntimeException | OutOfMemoryError e) {
            databaseProblem = NOT_RESPONDING;
            LOG.warn("Failed to renew leases: {}", e.toString());
            disconnect();
        }
    }

    /** Why this instance is not ready; empty when it is. */
    public String readinessProblem() {
        String problem = databaseProblem;
        if (!problem.isEmpty()) {
            return problem;
        }
        // A renewal that the database never answers fails only at the socket timeout.
        if (System.nanoTime() - renewedNanos
                > context.configuration().lease().multipliedBy(2).toNanos()) {
            return NOT_RESPONDING;
        }
        List<Integer> failing = workers.values().stream()
                .filter(ShardWorker::isFailing)
                .map(worker -> worker.lease().shard())
                .sorted()
                .toList();
        return failing.isEmpty() ? "" : "shards " + failing + " keep failing; see the relay's log for the cause";
    }

    /** The value of {@link RelayMetric#LAG_SECONDS}. */
    public long lagSeconds() {
        return lag.seconds(Instant.now(), context.configuration().lease());
    }

    /** Wakes all workers, because there may be new events. */
    public void wake() {
        workers.values().forEach(ShardWorker::wake);
    }

    private void share(ShardTable table) throws SQLException {
        Set<String> alive = table.join();
        workers.values().removeIf(worker -> !worker.isAlive());
        Set<Lease> leases = table.renew();
        releaseOrphaned(leases);
        List<ShardWorker> working = workers.values().stream()
                .filter(worker -> leases.contains(worker.lease()))
                .toList();
        workers.values().stream().filter(worker -> !working.contains(worker)).forEach(ShardWorker::stop);
        int share = FairShare.of(context.layout().shards(), alive, instance);
        if (working.size() > share) {
            working.subList(share, working.size()).forEach(ShardWorker::stop);
        } else if (working.size() < share && !closed) {
            // Workers that lost their lease are not counted, since they can hang in a Kafka call for a while.
            for (Lease lease : table.claim(share - working.size())) {
                LOG.info("Acquired shard {}, epoch {}", lease.shard(), lease.epoch());
                workers.put(lease.shard(), ShardWorker.start(context, lease));
            }
            if (closed) {
                workers.values().forEach(ShardWorker::stop);
            }
        }
        context.counts().set(RelayMetric.SHARDS, workers.size());
    }

    /** Leaves all shards to the instances that have the right Kafka cluster. */
    private void withdraw(ShardTable table, String reason) throws SQLException {
        workers.values().forEach(ShardWorker::stop);
        table.leave();
        context.counts().set(RelayMetric.SHARDS, 0);
        if (!reason.equals(databaseProblem)) {
            LOG.error("Publishing is suspended. {}", reason);
        }
        databaseProblem = reason;
    }

    /** Whether this instance publishes nothing, because its Kafka cluster is not the outbox's. */
    public boolean isWithdrawn() {
        return withdrawn;
    }

    /** Stops all workers if the shard count changed, because events then map to shards that other instances own. */
    private void requireSameShards(Connection current) throws SQLException {
        int shards = OutboxLayout.countShards(current, context.table());
        if (shards != context.layout().shards()) {
            workers.values().forEach(ShardWorker::stop);
            throw new IllegalStateException("the outbox has " + shards + " shards, and had "
                    + context.layout().shards()
                    + " when this instance was started; it publishes nothing until it is restarted");
        }
    }

    /**
     * Releases leases that have no worker, because it stopped during a database outage. They would otherwise be renewed
     * forever, and their shards never published.
     */
    private void releaseOrphaned(Set<Lease> leases) throws SQLException {
        Set<Lease> worked = workers.values().stream().map(ShardWorker::lease).collect(Collectors.toSet());
        for (Lease lease : leases) {
            if (!worked.contains(lease)) {
                ShardTable.release(connection(), context.table(), lease);
            }
        }
    }

    /**
     * Updates the lag metrics. It uses its own connection, because a long open transaction can slow the query to many
     * seconds.
     */
    public void measure() {
        try (Connection current = context.connect()) {
            measure(current);
        } catch (SQLException | RuntimeException | OutOfMemoryError e) {
            LOG.warn("Failed to measure the lag: {}", e.toString());
        }
    }

    private void measure(Connection current) throws SQLException {
        Instant now = Instant.now();
        long seconds = 0;
        // A withdrawn instance may be the only one, so it reports the lag of all shards.
        Collection<Integer> measured = withdrawn
                ? IntStream.range(0, context.layout().shards()).boxed().toList()
                : workers.keySet();
        for (int shard : measured) {
            Optional<Instant> oldest = new ShardRows(current, shard, context.layout()).oldest();
            seconds = Math.max(
                    seconds,
                    oldest.map(time -> Duration.between(time, now).toSeconds()).orElse(0L));
        }
        int blocked = workers.values().stream()
                .mapToInt(ShardWorker::blockedAggregates)
                .sum();
        lag = new Lag(Duration.ofSeconds(seconds), Instant.now());
        context.counts().set(RelayMetric.BLOCKED_AGGREGATES, blocked);
    }

    private void logPublisherChange(Connection current) throws SQLException {
        boolean now = OutboxLayout.isTakenOver(current, context.table());
        if (now != takenOver) {
            takenOver = now;
            LOG.info(
                    now
                            ? "New events belong to another publisher: outbox.published_at has a default"
                            : "The relay now publishes new events: outbox.published_at no longer has a default");
        }
    }

    private ShardTable table(Connection current) {
        return new ShardTable(
                current, context.table(), instance, context.configuration().lease());
    }

    private Connection connection() throws SQLException {
        Connection current = connection;
        if (current == null) {
            current = context.connect();
            connection = current;
        }
        return current;
    }

    private void disconnect() {
        Connection current = connection;
        connection = null;
        if (current != null) {
            try {
                current.close();
            } catch (SQLException e) {
                LOG.debug("Failed to close a broken connection.", e);
            }
        }
    }

    /**
     * Stops all workers and releases their shards for an immediate takeover. Do not call {@link #tick()} afterwards.
     */
    @Override
    public void close() {
        closed = true;
        workers.values().forEach(ShardWorker::stop);
        try {
            for (ShardWorker worker : workers.values()) {
                worker.join(STOP);
            }
            table(connection()).leave();
        } catch (SQLException e) {
            LOG.warn("Failed to deregister; other instances take over when the lease expires: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        disconnect();
    }
}
