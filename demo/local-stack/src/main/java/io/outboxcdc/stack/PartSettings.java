package io.outboxcdc.stack;

import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Overrides for the settings of the broker and the worker.
 *
 * @param broker broker settings; the listeners are named {@code CLIENTS} and {@code CONTROLLER}
 * @param brokerClient client settings for the broker's readiness check, which by default does not authenticate
 * @param worker overrides for {@code connect-worker.properties}
 * @param detour maps a port of a broker to the address at which workers and relays reach it
 */
public record PartSettings(
        Map<String, String> broker,
        Map<String, String> brokerClient,
        Map<String, String> worker,
        Optional<IntFunction<String>> detour) {

    /** No overrides. */
    public static final PartSettings USUAL = new PartSettings(Map.of(), Map.of(), Map.of());

    /** Without a detour. */
    public PartSettings(Map<String, String> broker, Map<String, String> brokerClient, Map<String, String> worker) {
        this(broker, brokerClient, worker, Optional.empty());
    }

    /** Copies the settings. */
    public PartSettings {
        broker = Map.copyOf(broker);
        brokerClient = Map.copyOf(brokerClient);
        worker = Map.copyOf(worker);
    }
}
