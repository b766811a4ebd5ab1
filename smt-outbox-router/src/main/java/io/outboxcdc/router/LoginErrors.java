package io.outboxcdc.router;

import org.apache.kafka.common.config.ConfigValue;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Names the settings in the errors of Debezium's test login. Connect's answer to a PUT has only the messages. */
final class LoginErrors {

    private static final List<Map.Entry<Pattern, String>> SETTINGS = List.of(
            Map.entry(Pattern.compile("database \".*\" does not exist"), "database.dbname"),
            Map.entry(
                    Pattern.compile(
                            "password authentication failed|no password was provided|role \".*\" does not exist"),
                    "database.user and database.password"),
            Map.entry(
                    Pattern.compile("root certificate|PKIX path"), "database.sslrootcert, the server's CA certificate"),
            Map.entry(
                    Pattern.compile("hostname .* could not be verified"),
                    "that the certificate names database.hostname"),
            Map.entry(
                    Pattern.compile("The connection attempt failed|Connection to .* refused"),
                    "database.hostname and database.port"));

    private LoginErrors() {}

    static void explain(ConfigValue value) {
        value.errorMessages().replaceAll(LoginErrors::explained);
    }

    private static String explained(String message) {
        return SETTINGS.stream()
                .filter(known -> known.getKey().matcher(message).find())
                .findFirst()
                .map(known -> message + " (check " + known.getValue() + ")")
                .orElse(message);
    }
}
