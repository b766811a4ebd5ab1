package io.outboxcdc.spring;

import io.outboxcdc.client.inbox.RetryPolicy;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.util.Assert;
import org.springframework.util.unit.DataSize;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;

/**
 * The {@code outbox.*} properties.
 *
 * @param name Name of the pipeline, from which the names of its roles, slot and publication derive.
 * @param table Outbox table, as schema.table.
 * @param maxRecordSize Largest event that may be published. Match the router's max.record.bytes.
 * @param sql Installation of the bundled SQL.
 * @param inbox Listeners that use the inbox.
 * @param lock Which events lock their aggregate before they are inserted.
 */
@ConfigurationProperties("outbox")
public record OutboxProperties(
        @DefaultValue("outbox") String name,
        @DefaultValue("public.outbox") String table,
        @DefaultValue("1000000B") DataSize maxRecordSize,
        @DefaultValue Sql sql,
        @DefaultValue Inbox inbox,
        @DefaultValue("auto") Lock lock) {

    @ConstructorBinding
    public OutboxProperties {
        Assert.isTrue(
                maxRecordSize.toBytes() > 0 && maxRecordSize.toBytes() <= Integer.MAX_VALUE,
                "outbox.max-record-size must be positive and less than 2GB.");
    }

    /** Uses the default {@code lock}. */
    public OutboxProperties(String name, String table, DataSize maxRecordSize, Sql sql, Inbox inbox) {
        this(name, table, maxRecordSize, sql, inbox, Lock.AUTO);
    }

    /** Which events lock their aggregate until the transaction ends, so that replays keep their order. */
    public enum Lock {
        /** Those passed to {@link OutboxPublisher#publish(Object)} or raised as application events. */
        TYPED,
        /** All events. */
        ALWAYS,
        /** None, for applications that lock their aggregates themselves. */
        NEVER,
        /** As {@link #ALWAYS}, unless commit timestamps or the polling relay's trigger record the commit order. */
        AUTO
    }

    /** What happens to a message whose event type has no handler. */
    public enum Unhandled {
        /** It is counted and keeps no claim, so a replay can handle it. */
        SKIP,
        /** It is parked, and blocks its key until it is retried or discarded. */
        PARK
    }

    /** What to install at startup. */
    public enum Init {
        /** Nothing. */
        NEVER,
        /** Roles, outbox, publication, replication slot and inbox. */
        ALWAYS,
        /** Only the inbox, for a service that does not publish. */
        INBOX,
        /** Outbox and inbox without a slot, for tests. The connector never sees events written without a slot. */
        WITHOUT_SLOT
    }

    /**
     * Installation of the bundled SQL.
     *
     * @param init What to install at startup, after Flyway or Liquibase.
     * @param settings Settings of the scripts without their prefix, such as partition_by=day.
     * @param timeout How long to retry a script that other transactions block, in seconds if no unit is given.
     */
    public record Sql(
            @DefaultValue("never") Init init,
            @DefaultValue Map<String, String> settings,

            @DefaultValue("5m") @DurationUnit(ChronoUnit.SECONDS)
            Duration timeout) {

        @ConstructorBinding
        public Sql {
            Assert.isTrue(!timeout.isNegative(), "outbox.sql.timeout must not be negative.");
        }

        /** Uses the default {@code timeout}. */
        public Sql(Init init, Map<String, String> settings) {
            this(init, settings, Duration.ofMinutes(5));
        }
    }

    /**
     * Listeners that use the inbox.
     *
     * @param table Inbox table, as schema.table.
     * @param metricsInterval How often stored messages are counted for the gauges and the health indicator.
     * @param retry Retries of failed messages.
     * @param retention Deletion of old claims.
     * @param unhandled What happens to a message whose event type has no handler.
     * @param dataSource Bean name of the inbox's data source. Defaults to that of the transaction manager, or the primary one.
     * @param transactionManager Bean name of the inbox's transaction manager. Defaults to that of the data source, or the primary one.
     * @param workers Threads per consumer group that handle different keys in parallel. With 0, the polling threads handle the messages.
     */
    public record Inbox(
            @DefaultValue("public.inbox") String table,
            @DefaultValue("15s") Duration metricsInterval,
            @DefaultValue Retry retry,
            @DefaultValue Retention retention,
            @DefaultValue("skip") Unhandled unhandled,
            @Nullable String dataSource,
            @Nullable String transactionManager,
            @DefaultValue("0") int workers) {
        @ConstructorBinding
        public Inbox {
            requirePositive("metrics-interval", metricsInterval);
            Assert.isTrue(workers >= 0 && workers <= 1_000, "outbox.inbox.workers must be between 0 and 1000.");
        }

        /** Uses no workers. */
        public Inbox(
                String table,
                Duration metricsInterval,
                Retry retry,
                Retention retention,
                Unhandled unhandled,
                @Nullable String dataSource,
                @Nullable String transactionManager) {
            this(table, metricsInterval, retry, retention, unhandled, dataSource, transactionManager, 0);
        }

        /** Uses the primary data source, and skips event types that have no handler. */
        public Inbox(String table, Duration metricsInterval, Retry retry, Retention retention) {
            this(table, metricsInterval, retry, retention, Unhandled.SKIP, null, null);
        }
    }

    /**
     * Retries of failed messages.
     *
     * @param initialDelay Delay before the first retry. It doubles with each attempt.
     * @param maxDelay Longest delay between attempts.
     * @param maxAttempts Number of attempts after which a message is parked. Unlimited if not set.
     */
    public record Retry(
            @DefaultValue("1s") Duration initialDelay,
            @DefaultValue("5m") Duration maxDelay,
            @Nullable Integer maxAttempts) {
        public Retry {
            requirePositive("retry.initial-delay", initialDelay);
            Assert.isTrue(
                    maxDelay.compareTo(initialDelay) >= 0,
                    "outbox.inbox.retry.max-delay must not be less than initial-delay.");
            Assert.isTrue(
                    maxAttempts == null || maxAttempts > 0,
                    "outbox.inbox.retry.max-attempts must be positive. Remove it for unlimited attempts.");
        }

        RetryPolicy policy() {
            RetryPolicy policy = RetryPolicy.forever().withDelays(initialDelay, maxDelay);
            return maxAttempts == null ? policy : policy.parkAfter(maxAttempts);
        }
    }

    /**
     * Deletion of old claims.
     *
     * @param enabled Whether this application deletes old claims.
     * @param window How long duplicates are recognized, in days if no unit is given. Must exceed the topics' retention.
     * @param interval How often old claims are deleted.
     */
    public record Retention(
            @DefaultValue("true") boolean enabled,

            @DefaultValue("30d") @DurationUnit(ChronoUnit.DAYS)
            Duration window,

            @DefaultValue("1h") Duration interval) {
        public Retention {
            requirePositive("retention.window", window);
            requirePositive("retention.interval", interval);
        }
    }

    private static void requirePositive(String property, Duration value) {
        Assert.isTrue(
                value.toMillis() > 0, () -> "outbox.inbox." + property + " must be positive, but is " + value + ".");
    }
}
