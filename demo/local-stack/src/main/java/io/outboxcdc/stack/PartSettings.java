package io.outboxcdc.stack;

import java.util.Map;

/**
 * Overrides for the settings of the broker and the worker.
 *
 * @param broker broker settings; the listeners are named {@code CLIENTS} and {@code CONTROLLER}
 * @param brokerClient client settings for the broker's readiness check, which by default does not authenticate
 * @param worker overrides for {@code connect-worker.properties}
 * @param proxied whether workers and relays reach Kafka and the embedded PostgreSQL server through a {@link DelayingProxy}
 */
public record PartSettings(
        Map<String, String> broker, Map<String, String> brokerClient, Map<String, String> worker, boolean proxied) {

    /** No overrides. */
    public static final PartSettings USUAL = new PartSettings(Map.of(), Map.of(), Map.of());

    /** Without a proxy. */
    public PartSettings(Map<String, String> broker, Map<String, String> brokerClient, Map<String, String> worker) {
        this(broker, brokerClient, worker, false);
    }

    /** Copies the settings. */
    public PartSettings {
        broker = Map.copyOf(broker);
        brokerClient = Map.copyOf(brokerClient);
        worker = Map.copyOf(worker);
    }
}
