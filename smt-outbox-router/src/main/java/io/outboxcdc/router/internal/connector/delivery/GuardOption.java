package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.ConnectorSettings;
import io.outboxcdc.router.internal.connector.output.OutputLimits;
import io.outboxcdc.sql.internal.task.MarkerDefect;
import io.outboxcdc.sql.internal.task.OutboxName;
import io.outboxcdc.sql.internal.task.RecoveryOption;
import io.outboxcdc.sql.internal.task.TaskCode;
import io.outboxcdc.sql.internal.task.UnsafeSetting;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Objects;

/** The options that the connector adds to Debezium's. */
public final class GuardOption {

    static final String NAME = "delivery.guard.required";

    private static final Logger LOG = LoggerFactory.getLogger(GuardOption.class);

    private GuardOption() {}

    public static ConfigDef addTo(ConfigDef options) {
        return options.define(
                        OutboxName.OPTION,
                        ConfigDef.Type.STRING,
                        null,
                        GuardOption::requireValidName,
                        ConfigDef.Importance.HIGH,
                        "The name under which outboxctl schema apply installed the outbox. The defaults of the login, slot,"
                                + " publication, table and topics follow from it.")
                .define(
                        NAME,
                        ConfigDef.Type.BOOLEAN,
                        null,
                        ConfigDef.Importance.LOW,
                        "Whether the task fails if it cannot install its delivery guard, which keeps the order after a failed write,"
                                + " prevents a commit race and detects stalled topics. If unset, the task fails if it cannot"
                                + " wrap its producer, and with exactly.once.support=required if any other part is missing.")
                .define(
                        OutputLimits.MAX_REJECTIONS,
                        ConfigDef.Type.INT,
                        100,
                        ConfigDef.Range.atLeast(0),
                        ConfigDef.Importance.LOW,
                        "How many consecutive events the converters and the transforms after the router may reject before the task"
                                + " fails. With 0, all of them become dead letters.")
                .define(
                        TaskCode.Waits.OPTION,
                        ConfigDef.Type.INT,
                        (int) TaskCode.Waits.LIMIT.toMillis(),
                        ConfigDef.Range.atLeast(0),
                        ConfigDef.Importance.LOW,
                        "How long the task retries a read-only server, a slot that is in use or a refused login before it fails."
                                + " With 0, it retries without a limit, as it always does for an unreachable server.")
                .define(
                        MarkerDefect.OPTION,
                        ConfigDef.Type.STRING,
                        "",
                        GuardOption::requireFixedRelease,
                        ConfigDef.Importance.LOW,
                        "The brokers' release, if it fixes KAFKA-20734. The task then uses exactly-once on Kafka 4.3 and 4.4.")
                .define(
                        MarkerDefect.ACCEPT_OPTION,
                        ConfigDef.Type.STRING,
                        "",
                        ConfigDef.ValidString.in("", MarkerDefect.CODE),
                        ConfigDef.Importance.LOW,
                        "With " + MarkerDefect.CODE
                                + ", the task uses exactly-once on brokers that can lose its events.")
                .define(
                        UnsafeSetting.ACCEPTED,
                        ConfigDef.Type.STRING,
                        "",
                        ConfigDef.Importance.LOW,
                        "The settings that may have a value that loses events, separated by commas. Validation refuses any other.")
                .define(
                        RecoveryOption.ROWS_DELIVERED,
                        ConfigDef.Type.STRING,
                        "",
                        ConfigDef.Importance.LOW,
                        "A position of the slot, such as 0/16B3748, before which the rows of your own table were delivered. A"
                                + " connector without an offset skips them only if the slot is at that position.")
                .define(
                        RecoveryOption.ROWS_KEPT,
                        ConfigDef.Type.BOOLEAN,
                        false,
                        ConfigDef.Importance.LOW,
                        "States that nothing deletes an outbox row before it is delivered, even during an outage. Slot recovery"
                                + " then runs unattended on your own table, or on one from which other roles can delete.")
                .define(
                        RecoveryOption.WRITERS_LOCK,
                        ConfigDef.Type.BOOLEAN,
                        false,
                        ConfigDef.Importance.LOW,
                        "States that every writer locks the aggregate before it inserts an event. Replays then keep the commit"
                                + " order without track_commit_timestamp.");
    }

    private static void requireValidName(String option, @Nullable Object value) {
        if (value instanceof String name) {
            new OutboxName(name).problem().ifPresent(problem -> {
                throw new ConfigException(option, name, problem);
            });
        }
    }

    private static void requireFixedRelease(String option, Object value) {
        if (value instanceof String release && !release.isEmpty()) {
            MarkerDefect.objection(release).ifPresent(objection -> {
                throw new ConfigException(option, release, objection);
            });
        }
    }

    public static Duration waitLimit(ConnectorSettings settings) {
        return Duration.ofMillis((Integer) Objects.requireNonNull(value(settings, TaskCode.Waits.OPTION)));
    }

    static int maxRejections(ConnectorSettings settings) {
        return (Integer) Objects.requireNonNull(value(settings, OutputLimits.MAX_REJECTIONS));
    }

    /** For a task that cannot wrap its producer. The order of events depends on that, so only an explicit setting lets it run. */
    static void failUnlessWaived(ConnectorSettings settings, Exception cause) {
        String problem = "Cannot access the task's producer in this runtime (" + cause + ").";
        String effects = "later events can overtake a failed write, stalled topics and topic limits are not detected,"
                + " and exactly-once needs the Kafka feature transaction.version=1.";
        if (!Boolean.FALSE.equals(value(settings, NAME))) {
            throw new DeliveryException(
                    TaskCode.DELIVERY_GUARD_UNAVAILABLE,
                    "%s Use Apache Kafka Connect 3.7 to 4.4. With the connector option %s=false the task runs, but %s"
                            .formatted(problem, NAME, effects));
        }
        LOG.warn("{} Therefore {}", problem, effects);
    }

    /** Whether the settings ask for every part of the guard. */
    public static boolean isRequired(ConnectorSettings settings) {
        return value(settings, NAME) instanceof Boolean explicit
                ? explicit
                : settings.keyword("exactly.once.support").equals("required");
    }

    private static @Nullable Object value(ConnectorSettings settings, String option) {
        return addTo(new ConfigDef()).parse(settings.all()).get(option);
    }
}
