package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigValue;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Refuses a producer with several requests in flight, since a broker can reject one and accept the next. Idempotence does not prevent
 * that for a producer's first write to a partition, after its state has expired, or in a recreated topic (KAFKA-15591).
 */
public final class RequestsInFlight {

    private static final String SETTING = ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION;
    private static final String OVERRIDE = "producer.override." + SETTING;

    private RequestsInFlight() {}

    /** The error in a connector's own settings, if any. Connect reports a value that is not an integer. */
    public static Optional<ConfigValue> validate(Map<String, String> connector) {
        String value = Objects.toString(connector.get(OVERRIDE), "").strip();
        boolean several = value.matches("\\+?\\d+") && new BigInteger(value).compareTo(BigInteger.ONE) > 0;
        return several
                ? Optional.of(new ConfigValue(OVERRIDE, value, List.of(), List.of(problem(value))))
                : Optional.empty();
    }

    /** Checks the task's producer, which also has the settings of the worker's file. */
    static void requireOne(AbstractConfig producer) {
        int requests = producer.getInt(SETTING);
        if (requests > 1) {
            throw new DeliveryException(TaskCode.REQUESTS_IN_FLIGHT, problem(String.valueOf(requests)));
        }
    }

    private static String problem(String requests) {
        return "The producer allows " + requests
                + " requests in flight, which can reorder events even with idempotence." + " Set the connector option "
                + OVERRIDE + "=1.";
    }
}
