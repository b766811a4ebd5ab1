package io.outboxcdc.router.internal.connector.continuity;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.outboxcdc.sql.internal.task.ServerIdentity;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Tells a command which server a configuration leads to. Only the worker can resolve its address and its secrets. */
public final class IdentityProbe {
    private static final Logger LOG = LoggerFactory.getLogger(IdentityProbe.class);

    private IdentityProbe() {}

    /** Adds the identity to a validation that asks for it. It never makes a configuration invalid. */
    public static Config answer(Map<String, String> settings, Config validation) {
        boolean loggedIn = validation.configValues().stream()
                .anyMatch(value -> value.name().equals(ServerIdentity.HOST)
                        && value.errorMessages().isEmpty());
        if (!settings.containsKey(ServerIdentity.REQUEST) || !loggedIn) {
            return validation;
        }
        ConfigValue answer = new ConfigValue(ServerIdentity.REQUEST);
        identify(Configuration.from(settings), answer);
        List<ConfigValue> values = new ArrayList<>(validation.configValues());
        values.add(answer);
        return new Config(values);
    }

    private static void identify(Configuration config, ConfigValue answer) {
        try (Session session =
                Session.background(StreamSettings.of(config, new PostgresConnectorConfig(config)), Session.NAME)) {
            answer.recommendedValues(List.of(ServerIdentity.read(session.jdbc()).encode()));
        } catch (SQLException | RuntimeException e) {
            LOG.warn("Cannot identify the server of connector {}: {}", config.getString("name"), e.toString());
        }
    }
}
