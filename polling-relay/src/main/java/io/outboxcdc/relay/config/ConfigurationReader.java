package io.outboxcdc.relay.config;

import io.outboxcdc.relay.database.Database;
import io.outboxcdc.relay.publish.ClientSettings;
import io.outboxcdc.relay.publish.Topics;
import io.outboxcdc.relay.publish.TransactionCheck;
import io.outboxcdc.router.internal.smt.config.Choice;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.validate.SettingsReader;
import io.outboxcdc.service.ConfigurationException;
import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.service.DatabaseOptions;
import io.outboxcdc.service.Endpoint;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.MarkerDefect;
import io.outboxcdc.sql.internal.task.RouterDefaults;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.common.config.types.Password;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import static java.util.Objects.requireNonNull;

/** Reads the relay's properties file, and reports all its errors together. */
public final class ConfigurationReader {

    private static final String DEAD_LETTER = "dead.letter.topic";
    private static final String ON_INVALID = "on.invalid.event";

    /** The default router options, which match the shipped connector configuration. */
    static final Map<String, String> ROUTER = Map.of(
            "table.include.list",
            "public.outbox",
            "table.field.event.headers",
            "headers",
            "event.type.header",
            "eventType",
            ON_INVALID,
            "hold",
            DEAD_LETTER,
            RouterDefaults.DEAD_LETTER_TOPIC,
            "max.record.bytes",
            String.valueOf(RouterDefaults.MAX_RECORD_BYTES));

    private final ConfigurationFile file;
    private final Map<String, Object> values = new HashMap<>();
    private TableName table = TableName.OUTBOX;

    private ConfigurationReader(ConfigurationFile file) {
        this.file = file;
    }

    public static Configuration read(ConfigurationFile file) throws ConfigurationException {
        new DatabaseOptions(RelayOption.JDBC_URL.key(), RelayOption.JDBC_USER.key(), RelayOption.JDBC_PASSWORD.key())
                .resolve(file, true);
        Endpoint.KAFKA_BOOTSTRAP_SERVERS.applyTo(
                file, RelayOption.KAFKA + CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG);
        ConfigurationReader reader = new ConfigurationReader(file);
        reader.check();
        file.throwIfWrong();
        return reader.configuration();
    }

    private void check() {
        Map<String, String> own = new HashMap<>();
        file.entries().forEach((key, value) -> {
            if (!key.startsWith(RelayOption.KAFKA) && !key.startsWith(RelayOption.ROUTER)) {
                own.put(key, value);
            }
        });
        for (RelayOption option : RelayOption.values()) {
            try {
                own.computeIfPresent(option.key(), (key, text) -> option.normalize(text));
            } catch (IllegalArgumentException e) {
                file.problem(option.key() + ": " + e.getMessage());
                own.remove(option.key());
            }
        }
        for (ConfigValue value : RelayOption.definition().validate(own)) {
            value.errorMessages().forEach(file::problem);
            values.put(value.name(), value.value());
        }
        List<String> known =
                Arrays.stream(RelayOption.values()).map(RelayOption::key).toList();
        own.keySet().stream().filter(key -> !known.contains(key)).sorted().forEach(key -> file.unknown(key, known));

        checkKafka();
        readTable();
        try {
            Settings router = SettingsReader.read(router());
            checkHold(router);
            checkDestinations(router);
        } catch (ConfigException e) {
            file.problem("options that begin with " + RelayOption.ROUTER + ": " + e.getMessage());
        }
        if (values.get(RelayOption.LEASE.key()) instanceof Long lease
                && values.get(RelayOption.POLL_MAX.key()) instanceof Long poll
                && poll > lease) {
            file.problem(RelayOption.POLL_MAX.key() + " must not exceed " + RelayOption.LEASE.key());
        }
    }

    /** Holds need {@code aggregate_id} as the key. With another column, rows of one key could be in different shards. */
    private static boolean canHold(Settings router) {
        return router.columns().id().equals("id") && router.columns().key().contains("aggregate_id");
    }

    private void checkHold(Settings router) {
        if (router.onInvalidEvent() == Choice.OnInvalidEvent.HOLD && !canHold(router)) {
            file.problem(
                    "HOLD_UNSUPPORTED: the relay holds events by the columns id and aggregate_id. Remove"
                            + " router.table.field.event.id and router.table.field.event.key, or change router.on.invalid.event");
        }
    }

    private void checkDestinations(Settings router) {
        String name = table.schema() + "." + table.table();
        if (router.tables().stream().noneMatch(pattern -> pattern.matcher(name).matches())) {
            file.problem(RelayOption.ROUTER + "table.include.list does not match the table " + name
                    + ", so its events would not be routed. Remove the option, or correct " + RelayOption.TABLE.key());
        }
        if (router.deadLetterTopic().equals(values.get(RelayOption.POSITION_TOPIC.key()))) {
            file.problem(RelayOption.POSITION_TOPIC.key() + " must differ from " + RelayOption.ROUTER + DEAD_LETTER);
        }
    }

    private void readTable() {
        try {
            table = TableName.parse(text(RelayOption.TABLE));
        } catch (IllegalArgumentException e) {
            file.problem(RelayOption.TABLE.key() + ": " + e.getMessage());
        }
    }

    private void checkKafka() {
        Map<String, String> kafka = file.under(RelayOption.KAFKA);
        if (!kafka.containsKey(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG)) {
            file.problem(RelayOption.KAFKA + CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG
                    + " is missing; set it to host:port, or export KAFKA_BOOTSTRAP_SERVERS");
        }
        if (values.get(RelayOption.FIXED_BROKER.key()) instanceof String release && !release.isEmpty()) {
            MarkerDefect.objection(release)
                    .ifPresent(objection -> file.problem(RelayOption.FIXED_BROKER.key() + ": " + objection));
        }
        ClientSettings.reserved().stream()
                .filter(kafka::containsKey)
                .forEach(key -> file.problem(RelayOption.KAFKA + key + " is set by the relay; remove it"));
    }

    private Configuration configuration() {
        return new Configuration(
                new Database(
                        text(RelayOption.JDBC_URL),
                        text(RelayOption.JDBC_USER),
                        ((Password) value(RelayOption.JDBC_PASSWORD)).value(),
                        table),
                ((List<?>) value(RelayOption.COLUMNS))
                        .stream().map(String.class::cast).toList(),
                text(RelayOption.NAME),
                text(RelayOption.SOURCE_NAME),
                new ClientSettings(file.under(RelayOption.KAFKA)),
                router(),
                new TransactionCheck.Choice(
                        TransactionCheck.Guarantee.valueOf(text(RelayOption.GUARANTEE)
                                .toUpperCase(Locale.ROOT)
                                .replace('-', '_')),
                        text(RelayOption.FIXED_BROKER),
                        text(RelayOption.ACCEPTED_DEFECT)),
                new Topics.Options(
                        (Boolean) value(RelayOption.TOPICS_CREATE),
                        number(RelayOption.TOPICS_REPLICAS),
                        requireNonNull(router().get(DEAD_LETTER)),
                        text(RelayOption.POSITION_TOPIC)),
                new Configuration.Batches(number(RelayOption.BATCH_ROWS), (Long) value(RelayOption.BATCH_BYTES)),
                new Configuration.Pauses(
                        millis(RelayOption.POLL_MIN),
                        millis(RelayOption.POLL_MAX),
                        millis(RelayOption.RETRY_MIN),
                        millis(RelayOption.RETRY_MAX)),
                millis(RelayOption.LEASE),
                new Configuration.Retention(
                        millis(RelayOption.RETENTION),
                        millis(RelayOption.CLEANUP_INTERVAL),
                        number(RelayOption.CLEANUP_ROWS)),
                text(RelayOption.HTTP_ADDRESS),
                number(RelayOption.HTTP_PORT));
    }

    private Map<String, String> router() {
        Map<String, String> options = new HashMap<>(ROUTER);
        // The option is a list of regular expressions, so each special character is replaced by a wildcard.
        options.put("table.include.list", (table.schema() + "." + table.table()).replaceAll("\\W", "."));
        Map<String, String> given = file.under(RelayOption.ROUTER);
        options.putAll(given);
        if (!given.containsKey(ON_INVALID) && !canHold(SettingsReader.read(options))) {
            // This keeps the order too, by blocking the invalid event's aggregate.
            options.put(ON_INVALID, "fail");
        }
        return options;
    }

    private Object value(RelayOption option) {
        return requireNonNull(values.get(option.key()));
    }

    private String text(RelayOption option) {
        return (String) value(option);
    }

    private int number(RelayOption option) {
        return (Integer) value(option);
    }

    private Duration millis(RelayOption option) {
        return Duration.ofMillis((Long) value(option));
    }
}
