package io.outboxcdc.monitor.act;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.admin.connect.ConnectClient;
import io.outboxcdc.admin.connect.ConnectRestException;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.ExpectedSlot.ConnectorRef;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * Asks the worker whether a connector could log in to its database now. While it cannot, a restart would fail a task that is waiting
 * or still connected, and would lengthen the backoff of a failed one. Not thread-safe.
 */
final class LoginProbe {

    private static final Duration INTERVAL = Duration.ofSeconds(15);

    private final Map<ConnectorRef, Instant> refusedAt = new HashMap<>();

    boolean isRefused(Instant now, ConnectClient connect, ConnectorRef connector, ConnectorFacts facts) {
        Instant last = refusedAt.getOrDefault(connector, Instant.EPOCH);
        if (Duration.between(last, now).abs().compareTo(INTERVAL) < 0) {
            return true;
        }
        boolean refused = failsValidation(connect, facts);
        if (refused) {
            refusedAt.put(connector, now);
        }
        return refused;
    }

    /** Debezium validates a configuration by connecting, and attributes every failure of that to the host name. */
    private static boolean failsValidation(ConnectClient connect, ConnectorFacts facts) {
        try {
            for (JsonNode setting : connect.validate(facts.name(), facts.config())) {
                if (setting.at("/value/name").asText().equals("database.hostname")) {
                    return !setting.at("/value/errors").isEmpty();
                }
            }
            return false;
        } catch (ConnectRestException unknown) {
            // A proxy that forbids the request must not disable restarts.
            return false;
        }
    }
}
