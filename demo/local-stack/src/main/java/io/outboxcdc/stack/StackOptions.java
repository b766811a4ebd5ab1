package io.outboxcdc.stack;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntFunction;

/**
 * The configuration of a local stack.
 *
 * @param home the root folder of the built project
 * @param workFolder where data and logs are kept; if empty, a temporary folder that is deleted on close
 * @param postgresPort the port to use; if it or another port is empty, a free one is chosen
 * @param givenPostgres an existing PostgreSQL server to use instead of the embedded one
 * @param jvms how the JVMs are tuned
 * @param settings overrides for the broker and worker settings
 * @param size the number of brokers and workers
 */
public record StackOptions(
        Path home,
        Optional<Path> workFolder,
        OptionalInt postgresPort,
        OptionalInt kafkaPort,
        OptionalInt connectPort,
        Optional<PostgresAddress> givenPostgres,
        JvmProfile jvms,
        PartSettings settings,
        StackSize size) {

    /** The defaults: free ports, a temporary folder and the embedded PostgreSQL server. */
    public static StackOptions of(Path home) {
        return new StackOptions(
                home.toAbsolutePath().normalize(),
                Optional.empty(),
                OptionalInt.empty(),
                OptionalInt.empty(),
                OptionalInt.empty(),
                Optional.empty(),
                JvmProfile.QUICK_START,
                PartSettings.USUAL,
                StackSize.ONE_EACH);
    }

    /** A copy that keeps data and logs in {@code folder}, which must not hold those of an earlier stack. */
    public StackOptions withWorkFolder(Path folder) {
        Optional<Path> absolute = Optional.of(folder.toAbsolutePath().normalize());
        return new StackOptions(
                home, absolute, postgresPort, kafkaPort, connectPort, givenPostgres, jvms, settings, size);
    }

    /** A copy with this port for PostgreSQL. */
    public StackOptions withPostgresPort(int port) {
        return new StackOptions(
                home, workFolder, OptionalInt.of(port), kafkaPort, connectPort, givenPostgres, jvms, settings, size);
    }

    /** A copy with this port for Kafka's clients. */
    public StackOptions withKafkaPort(int port) {
        return new StackOptions(
                home, workFolder, postgresPort, OptionalInt.of(port), connectPort, givenPostgres, jvms, settings, size);
    }

    /** A copy with this port for the REST interface of Kafka Connect. */
    public StackOptions withConnectPort(int port) {
        return new StackOptions(
                home, workFolder, postgresPort, kafkaPort, OptionalInt.of(port), givenPostgres, jvms, settings, size);
    }

    /** A copy that uses this PostgreSQL server instead of the embedded one. */
    public StackOptions withGivenPostgres(PostgresAddress address) {
        return new StackOptions(
                home, workFolder, postgresPort, kafkaPort, connectPort, Optional.of(address), jvms, settings, size);
    }

    /** A copy with this JVM profile. */
    public StackOptions withJvms(JvmProfile profile) {
        return new StackOptions(
                home, workFolder, postgresPort, kafkaPort, connectPort, givenPostgres, profile, settings, size);
    }

    /** A copy with these overrides for the worker's settings. */
    public StackOptions withWorkerSettings(Map<String, String> worker) {
        return withSettings(new PartSettings(settings.broker(), settings.brokerClient(), worker, settings.detour()));
    }

    /** A copy with these overrides for the broker's settings, and these client settings for its readiness check. */
    public StackOptions withBrokerSettings(Map<String, String> broker, Map<String, String> client) {
        return withSettings(new PartSettings(broker, client, settings.worker(), settings.detour()));
    }

    /** A copy with this many brokers and workers. Requested ports apply to the first broker and the first worker. */
    public StackOptions withSize(StackSize other) {
        return new StackOptions(
                home, workFolder, postgresPort, kafkaPort, connectPort, givenPostgres, jvms, settings, other);
    }

    /** A copy whose workers and relays reach a port of a broker at the address that {@code detour} returns. Brokers replicate directly. */
    public StackOptions withDetour(IntFunction<String> detour) {
        return withSettings(
                new PartSettings(settings.broker(), settings.brokerClient(), settings.worker(), Optional.of(detour)));
    }

    private StackOptions withSettings(PartSettings overrides) {
        return new StackOptions(
                home, workFolder, postgresPort, kafkaPort, connectPort, givenPostgres, jvms, overrides, size);
    }
}
