package io.outboxcdc.stack;

import java.util.Map;

/**
 * Settings that Kafka's parts get in place of their own.
 *
 * @param broker of the broker, whose listeners are called {@code CLIENTS} and {@code CONTROLLER}
 * @param brokerClient how the stack itself enters the broker, to see whether it answers; by default without a login
 * @param worker of the Connect worker, in place of those in {@code connect-worker.properties}
 */
public record PartSettings(Map<String, String> broker, Map<String, String> brokerClient, Map<String, String> worker) {

    /** Nothing is changed. */
    public static final PartSettings USUAL = new PartSettings(Map.of(), Map.of(), Map.of());

    /** Copies the settings. */
    public PartSettings {
        broker = Map.copyOf(broker);
        brokerClient = Map.copyOf(brokerClient);
        worker = Map.copyOf(worker);
    }
}
