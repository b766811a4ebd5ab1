package io.outboxcdc.router.internal.connector.delivery;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FinalizedVersionRange;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;

/**
 * Decides whether a small transaction writes to one broker after another. With transaction version 2, each broker registers its
 * partitions with the coordinator, which accepts one change at a time. A broker that collides with another, or with the previous
 * commit, backs off for 20 ms by default. With low latency to Kafka, taking turns is quicker than that backoff.
 */
final class BrokerTurns {

    /**
     * The commit latency up to which writing to brokers in turn is faster than the backoff. A commit takes a round trip and one
     * replicated write, and each turn takes as long.
     */
    private static final long MAX_COMMIT_NANOS = Duration.ofMillis(12).toNanos();

    private static final long STEP_NANOS = Duration.ofMillis(1).toNanos();

    private volatile boolean brokersCollide;

    /**
     * An estimate of the median commit time, so that one slow commit changes nothing. Like {@link #completing}, only for the
     * task's thread.
     */
    private long commitNanos = MAX_COMMIT_NANOS;

    private boolean completing;

    /**
     * Reads the broker count and transaction version, which determine whether brokers can collide. Changes nothing if Kafka is
     * unavailable. Thread-safe.
     */
    void readCluster(Admin admin) {
        try {
            FinalizedVersionRange version = admin.describeFeatures()
                    .featureMetadata()
                    .get()
                    .finalizedFeatures()
                    .get("transaction.version");
            cluster(admin.describeCluster().nodes().get().size(), version == null ? 0 : version.maxVersionLevel());
        } catch (ExecutionException e) {
            // Ignore the failure, because only latency depends on the answer.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void cluster(int brokers, int transactionVersion) {
        brokersCollide = brokers > 1 && transactionVersion >= 2;
    }

    void committed(long tookNanos) {
        commitNanos = Math.min(
                2 * MAX_COMMIT_NANOS,
                commitNanos + Math.max(-STEP_NANOS, Math.min(STEP_NANOS, tookNanos - commitNanos)));
        completing = true;
    }

    /** Registering partitions takes about as long as a commit. A broker that needs longer is writing or backing off. */
    Duration longestTurn() {
        return Duration.ofNanos(commitNanos);
    }

    boolean areQuicker() {
        return brokersCollide && commitNanos < MAX_COMMIT_NANOS;
    }

    /**
     * Waits for the previous transaction to complete. Kafka writes a transaction's markers after it has answered the commit.
     * Events that arrive meanwhile join the next poll.
     */
    void awaitMarkers() {
        if (completing && areQuicker()) {
            LockSupport.parkNanos(commitNanos);
        }
        completing = false;
    }
}
