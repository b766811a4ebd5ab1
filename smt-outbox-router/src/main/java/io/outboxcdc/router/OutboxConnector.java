package io.outboxcdc.router;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnector;
import io.outboxcdc.router.internal.connector.continuity.IdentityProbe;
import io.outboxcdc.router.internal.connector.delivery.GuardOption;
import io.outboxcdc.router.internal.connector.delivery.RequestsInFlight;
import io.outboxcdc.router.internal.connector.routers.HoldOptions;
import io.outboxcdc.sql.internal.task.ConnectorDefaults;
import io.outboxcdc.sql.internal.task.OutboxName;
import io.outboxcdc.sql.internal.task.UnsafeSetting;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.connector.Task;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Extends Debezium's PostgreSQL connector to resume exactly after its stored offset. Debezium searches the stream for
 * the offset's LSN, which messages of overlapping transactions can share, and may then duplicate or skip changes. The
 * {@linkplain OutboxConnectorTask task} also fails on a gap or a stall.
 *
 * <p>It accepts Debezium's options, with safer defaults, and reports Debezium's version. Records and offsets are
 * compatible, so you can switch between the two classes.
 */
public final class OutboxConnector extends PostgresConnector {

    /** Called by Kafka Connect. */
    public OutboxConnector() {}

    @Override
    public void start(Map<String, String> settings) {
        DebeziumSupport.require();
        super.start(settings);
    }

    @Override
    public ConfigDef config() {
        return GuardOption.addTo(new ConfigDef(super.config()));
    }

    /** On request, the result also says which server the connector would read. */
    @Override
    public Config validate(Map<String, String> settings) {
        Map<String, String> effective = ConnectorDefaults.addTo(settings);
        return refuseUnsafe(effective, IdentityProbe.answer(effective, super.validate(effective)));
    }

    /** This comes last, because Debezium tests the login only if it has found no error. */
    private static Config refuseUnsafe(Map<String, String> settings, Config validation) {
        Map<String, ConfigValue> values = new LinkedHashMap<>();
        validation.configValues().forEach(value -> values.put(value.name(), value));
        for (UnsafeSetting unsafe : UnsafeSetting.in(settings)) {
            if (!UnsafeSetting.acceptedIn(settings).contains(unsafe.key)) {
                values.computeIfAbsent(unsafe.key, ConfigValue::new)
                        .addErrorMessage("%s. %s To take the risk, add %s to %s."
                                .formatted(unsafe.problem(settings), unsafe.fix(), unsafe.key, UnsafeSetting.ACCEPTED));
            }
        }
        return new Config(List.copyOf(values.values()));
    }

    /** Debezium validates only its own options. */
    @Override
    protected Map<String, ConfigValue> validateAllFields(Configuration config) {
        Map<String, ConfigValue> values = new HashMap<>(super.validateAllFields(config));
        values.putAll(GuardOption.addTo(new ConfigDef()).validateAll(config.asMap()));
        RequestsInFlight.validate(config.asMap()).ifPresent(refused -> values.put(refused.name(), refused));
        if (OutboxName.isForgottenIn(config.asMap())) {
            values.put(
                    OutboxName.OPTION,
                    new ConfigValue(OutboxName.OPTION, null, List.of(), List.of(OutboxName.HOW_TO_SET)));
        }
        HoldOptions hold = new HoldOptions(config.asMap());
        if (!hold.problems().isEmpty()) {
            String option = hold.option().orElseThrow();
            values.put(option, new ConfigValue(option, config.getString(option), List.of(), hold.problems()));
        }
        return values;
    }

    @Override
    protected void validateConnection(Map<String, ConfigValue> values, Configuration config) {
        super.validateConnection(values, config);
        LoginErrors.explain(values, config.asMap());
    }

    @Override
    public Class<? extends Task> taskClass() {
        return OutboxConnectorTask.class;
    }

    /**
     * Returns Debezium's task configurations with {@code connector.class} set to Debezium's own class. Debezium selects its
     * PostgreSQL services by that option, and accepts no subclass there. The safe defaults are added too. They are options
     * of Debezium, so they also apply in a rolling upgrade, where a worker with an older plugin may run the task.
     */
    @Override
    public List<Map<String, String>> taskConfigs(int maxTasks) {
        return super.taskConfigs(maxTasks).stream()
                .map(settings -> {
                    Map<String, String> forDebezium = ConnectorDefaults.addTo(settings);
                    forDebezium.put("connector.class", PostgresConnector.class.getName());
                    return forDebezium;
                })
                .toList();
    }
}
