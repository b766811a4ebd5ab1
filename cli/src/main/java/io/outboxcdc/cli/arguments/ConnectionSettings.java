package io.outboxcdc.cli.arguments;

import io.outboxcdc.cli.console.Invocation;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.service.ConfigurationException;
import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.service.Endpoint;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Looks up a connection setting in its flag, then the environment, then the file of {@code --config}. */
final class ConnectionSettings {
    private static final List<String> KEYS = List.of(
            "jdbc.url",
            "jdbc.user",
            "jdbc.password",
            "connect.url",
            "connect.user",
            "connect.password",
            "connector",
            "kafka.bootstrap.servers");

    /** A value, and its origin for error messages. */
    record Setting(String source, String value) {}

    private ConnectionSettings() {}

    static Optional<Setting> find(@Nullable CommandSpec command, @Nullable String flag, Endpoint endpoint, String key) {
        Map<String, String> environment = Invocation.environment(command);
        Map<String, String> file = file(command);
        return Optional.ofNullable(flag)
                .map(value -> new Setting(endpoint.flag(), value))
                .or(() -> endpoint.variable(environment)
                        .map(name -> new Setting(
                                name, environment.getOrDefault(name, "").strip())))
                .or(() -> Optional.ofNullable(file.get(key)).map(value -> new Setting(key + " in --config", value)))
                // As in libpq, PGHOST and its related variables are defaults that any URL overrides.
                .or(() ->
                        endpoint.value(environment).map(value -> new Setting("the PG* environment variables", value)));
    }

    static Optional<String> find(@Nullable CommandSpec command, String variable, String key) {
        return Stream.of(
                        Invocation.environment(command).get(variable),
                        file(command).get(key))
                .filter(value -> value != null && !value.isEmpty())
                .findFirst();
    }

    /** The message for an address that none of the three gives. */
    static String missing(Endpoint endpoint, String key) {
        return "%s is missing. Pass it, export %s, or set %s in a --config file."
                .formatted(endpoint.flag(), endpoint, key);
    }

    static Map<String, String> file(@Nullable CommandSpec command) {
        return Invocation.configuration(command, () -> read(Objects.requireNonNull(command)));
    }

    private static Map<String, String> read(CommandSpec command) {
        Map<String, String> environment = Invocation.environment(command);
        Path flag = command.commandLine()
                .getCommandSpec()
                .root()
                .findOption("--config")
                .getValue();
        String variable = environment.getOrDefault("OUTBOXCTL_CONFIG", "");
        if (flag == null && variable.isBlank()) {
            return Map.of();
        }
        try {
            ConfigurationFile file = ConfigurationFile.read(flag == null ? Path.of(variable) : flag, environment);
            file.entries().keySet().stream()
                    .filter(key -> !KEYS.contains(key) && !key.startsWith("kafka."))
                    .forEach(key -> file.unknown(key, KEYS));
            file.throwIfWrong();
            return file.entries();
        } catch (ConfigurationException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
    }
}
