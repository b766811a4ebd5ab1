package io.outboxcdc.relay.config;

import io.outboxcdc.service.Values;
import io.outboxcdc.sql.internal.task.MarkerDefect;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.NonEmptyString;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.jspecify.annotations.Nullable;

import java.util.List;

/** The relay's options. Validation and the reference page are derived from these declarations. */
@SuppressWarnings("ImmutableEnumChecker") // Defaults and validators are immutable.
public enum RelayOption {
    JDBC_URL(
            "jdbc.url",
            ConfigDef.Type.STRING,
            ConfigDef.NO_DEFAULT_VALUE,
            null,
            "jdbc:postgresql://host:port/database"),
    JDBC_USER(
            "jdbc.user",
            ConfigDef.Type.STRING,
            "outbox_relay",
            new NonEmptyString(),
            "Other roles cannot mark invalid rows as published."),
    JDBC_PASSWORD("jdbc.password", ConfigDef.Type.PASSWORD, "", null, "Password of that role."),
    TABLE(
            "table",
            ConfigDef.Type.STRING,
            "public.outbox",
            new NonEmptyString(),
            "The outbox as schema.table, quoted as in SQL."),
    COLUMNS(
            "columns",
            ConfigDef.Type.LIST,
            List.of("id", "aggregate_type", "aggregate_id", "event_type", "payload", "headers"),
            null,
            "Columns passed to the router."),
    NAME(
            "relay.name",
            ConfigDef.Type.STRING,
            "outbox",
            new NonEmptyString(),
            "Prefix of transactional ids and groups. A copy of the database needs another."),
    GUARANTEE(
            "delivery.guarantee",
            ConfigDef.Type.STRING,
            "auto",
            ValidString.in("auto", "exactly-once", "at-least-once"),
            "exactly-once, at-least-once, or auto: exactly-once where the brokers are safe."),
    FIXED_BROKER(
            MarkerDefect.OPTION, ConfigDef.Type.STRING, "", null, "The brokers' release, if it fixes KAFKA-20734."),
    ACCEPTED_DEFECT(
            MarkerDefect.ACCEPT_OPTION,
            ConfigDef.Type.STRING,
            "",
            ValidString.in("", MarkerDefect.CODE),
            MarkerDefect.CODE + " allows transactions although the brokers can lose events."),
    SOURCE_NAME(
            "source.name",
            ConfigDef.Type.STRING,
            "outbox",
            new NonEmptyString(),
            "The connector's topic.prefix, for CloudEvents."),
    POSITION_TOPIC(
            "position.topic",
            ConfigDef.Type.STRING,
            "outbox.relay",
            new NonEmptyString(),
            "Records the last batch, and identifies the cluster. Do not delete it."),
    TOPICS_CREATE("topics.create", ConfigDef.Type.BOOLEAN, true, null, "Creates missing topics."),
    TOPICS_REPLICAS(
            "topics.replication.factor",
            ConfigDef.Type.INT,
            0,
            Range.between(0, 32_767),
            "0 means the brokers' default, but at least three on three brokers."),
    BATCH_ROWS(
            "batch.max.rows",
            ConfigDef.Type.INT,
            2000,
            Range.between(1, 2_000),
            "Maximum events per batch, up to 2000."),
    BATCH_BYTES(
            "batch.max.bytes",
            ConfigDef.Type.LONG,
            8_388_608L,
            Range.atLeast(1),
            "Uncompressed size that ends a batch."),
    POLL_MIN(
            "poll.interval.min.ms",
            ConfigDef.Type.LONG,
            25L,
            Range.between(1, 60_000),
            "Delay between polls; doubles while idle."),
    POLL_MAX(
            "poll.interval.max.ms",
            ConfigDef.Type.LONG,
            500L,
            Range.between(1, 60_000),
            "Bounds latency without notifications."),
    RETRY_MIN(
            "retry.interval.min.ms",
            ConfigDef.Type.LONG,
            1_000L,
            Range.atLeast(1),
            "Initial backoff of a failed event."),
    RETRY_MAX("retry.interval.max.ms", ConfigDef.Type.LONG, 60_000L, Range.atLeast(1), "Maximum backoff."),
    LEASE("lease.duration.ms", ConfigDef.Type.LONG, 10_000L, Range.atLeast(1_000), "When other instances take over."),
    RETENTION("retention.ms", ConfigDef.Type.LONG, 604_800_000L, Range.atLeast(0), "Retention of published events."),
    CLEANUP_INTERVAL(
            "cleanup.interval.ms",
            ConfigDef.Type.LONG,
            60_000L,
            Range.atLeast(100),
            "Interval between retention runs."),
    CLEANUP_ROWS("cleanup.batch.rows", ConfigDef.Type.INT, 5_000, Range.atLeast(1), "Rows deleted per transaction."),
    HTTP_ADDRESS(
            "http.address",
            ConfigDef.Type.STRING,
            "127.0.0.1",
            new NonEmptyString(),
            "Address for metrics and health."),
    HTTP_PORT("http.port", ConfigDef.Type.INT, 8091, Range.between(0, 65_535), "Listen port; 0 picks a free one.");

    /** The prefix of settings for the Kafka producer and admin client. */
    public static final String KAFKA = "kafka.";

    /** The prefix of the router's options. */
    public static final String ROUTER = "router.";

    private final String key;
    private final ConfigDef.Type type;
    private final Object byDefault;
    private final @Nullable Validator validator;
    private final String doc;

    RelayOption(String key, ConfigDef.Type type, Object byDefault, @Nullable Validator validator, String doc) {
        this.key = key;
        this.type = type;
        this.byDefault = byDefault;
        this.validator = validator;
        this.doc = doc;
    }

    /** The option's name in the configuration file. */
    public String key() {
        return key;
    }

    /**
     * Converts a value such as {@code 5s} to the form that {@link ConfigDef} reads. A bare number has the unit in the
     * option's name.
     */
    String normalize(String text) {
        if (type == ConfigDef.Type.BOOLEAN) {
            return String.valueOf(Values.bool(text));
        }
        if (text.strip().matches("[+-]?\\d+")) {
            return text;
        }
        if (key.endsWith(".ms")) {
            return String.valueOf(Values.duration(text).toMillis());
        }
        return key.endsWith(".bytes") ? String.valueOf(Values.size(text)) : text;
    }

    static ConfigDef definition() {
        ConfigDef all = new ConfigDef();
        for (RelayOption option : values()) {
            all.define(option.key, option.type, option.byDefault, option.validator, Importance.MEDIUM, option.doc);
        }
        return all;
    }
}
