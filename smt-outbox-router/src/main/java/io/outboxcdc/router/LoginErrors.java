package io.outboxcdc.router;

import io.outboxcdc.router.internal.connector.delivery.StreamErrors;
import org.apache.kafka.common.config.ConfigTransformer;
import org.apache.kafka.common.config.ConfigValue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Names the settings in the errors of Debezium's test login. Connect's answer to a PUT has only the messages. */
final class LoginErrors {

    private static final Pattern CREDENTIALS =
            Pattern.compile("password authentication failed|no password was provided|role \".*\" does not exist");

    private static final List<Map.Entry<Pattern, String>> SETTINGS = List.of(
            Map.entry(Pattern.compile("database \".*\" does not exist"), "database.dbname"),
            Map.entry(CREDENTIALS, "database.user and database.password"),
            Map.entry(
                    Pattern.compile("root certificate|PKIX path"), "database.sslrootcert, the server's CA certificate"),
            Map.entry(
                    Pattern.compile("hostname .* could not be verified"),
                    "that the certificate names database.hostname"),
            Map.entry(
                    Pattern.compile("The connection attempt failed|Connection to .* refused"),
                    "database.hostname and database.port"));

    private LoginErrors() {}

    /** Debezium attributes every failed login to the host. An unresolved setting gets the error too, so that tools need not read it. */
    static void explain(Map<String, ConfigValue> values, Map<String, String> settings) {
        ConfigValue host = values.get("database.hostname");
        if (host == null || host.errorMessages().isEmpty()) {
            return;
        }
        // A placeholder explains only refused credentials, and must not hide an earlier failure, such as that of TLS.
        Optional<String> unresolved = host.errorMessages().stream().anyMatch(CREDENTIALS.asPredicate())
                ? unresolved(settings)
                : Optional.empty();
        host.errorMessages()
                .replaceAll(error -> unresolved.map(LoginErrors::notResolved).orElse(explained(error)));
        unresolved.ifPresent(
                key -> values.computeIfAbsent(key, ConfigValue::new).addErrorMessage(notResolved(key)));
    }

    /** The error of a task's start. No retry helps against a placeholder, because Connect restarts the task when it resolves one. */
    static RuntimeException explain(RuntimeException error, Map<String, String> settings) {
        return unresolved(settings)
                .map(key -> StreamErrors.failIfLoginRefused(error, notResolved(key)))
                .orElse(error);
    }

    /** Connect passes a placeholder on as written if it lacks the provider, or the provider lacks the value. */
    private static Optional<String> unresolved(Map<String, String> settings) {
        return Stream.of("database.user", "database.password")
                .filter(key -> settings.get(key) != null
                        && ConfigTransformer.DEFAULT_PATTERN
                                .matcher(settings.get(key))
                                .find())
                .findFirst();
    }

    private static String notResolved(String key) {
        return "The worker did not resolve the placeholder in " + key
                + ". Each worker must list its provider in config.providers,"
                + " and the provider must have the value. A file must be within allowed.paths.";
    }

    private static String explained(String message) {
        return SETTINGS.stream()
                .filter(known -> known.getKey().matcher(message).find())
                .findFirst()
                .map(known -> message + " (check " + known.getValue() + ")")
                .orElse(message);
    }
}
