package io.outboxcdc.service;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates libpq's URIs and environment variables for the JDBC driver, which reads neither. */
final class Libpq {
    private static final Pattern URI_PARTS = Pattern.compile(
            "(?i)postgres(?:ql)?://(?:(?<user>[^:/?]*)(?::(?<password>[^/?]*))?@)?(?<host>[^/?]*)(?:/(?<dbname>[^?]*))?(?:\\?(?<query>.*))?");

    private static final Map<String, String> CREDENTIALS_AND_TLS = Map.of(
            "PGUSER",
            "user",
            "PGPASSWORD",
            "password",
            "PGSSLMODE",
            "sslmode",
            "PGSSLROOTCERT",
            "sslrootcert",
            "PGSSLCERT",
            "sslcert",
            "PGSSLKEY",
            "sslkey");

    private static final Map<String, String> OTHER_VARIABLES = Map.of(
            "PGHOST",
            "host",
            "PGPORT",
            "port",
            "PGDATABASE",
            "dbname",
            "PGOPTIONS",
            "options",
            "PGAPPNAME",
            "application_name",
            "PGCONNECT_TIMEOUT",
            "connect_timeout",
            "PGCHANNELBINDING",
            "channel_binding",
            "PGTARGETSESSIONATTRS",
            "target_session_attrs",
            "PGSERVICE",
            "service");

    private static final Map<String, String> DRIVER_NAMES = Map.of(
            "application_name",
            "ApplicationName",
            "connect_timeout",
            "connectTimeout",
            "channel_binding",
            "channelBinding",
            "gssencmode",
            "gssEncMode",
            "sslnegotiation",
            "sslNegotiation",
            "target_session_attrs",
            "targetServerType");

    private static final Map<String, String> SERVER_TYPES = Map.of(
            "read-write",
            "primary",
            "read-only",
            "secondary",
            "standby",
            "secondary",
            "prefer-standby",
            "preferSecondary");

    private Libpq() {}

    static Map<String, String> credentialsAndTls(Map<String, String> environment) {
        return variables(CREDENTIALS_AND_TLS, environment);
    }

    /** Empty if the text is not a libpq URI. */
    static Optional<String> toJdbcUrl(String text, Map<String, String> environment) {
        Matcher uri = URI_PARTS.matcher(text);
        if (!uri.matches()) {
            return Optional.empty();
        }
        String query = Objects.toString(uri.group("query"), "");
        PostgresUrl.checkSeparators(uri.group("host") + "/" + uri.group("dbname"), query);
        if (String.valueOf(uri.group("dbname")).contains("@")) {
            throw PostgresUrl.invalid("there is an @ after the host; inside a password, write / as %2F");
        }
        Map<String, String> settings = variables(OTHER_VARIABLES, environment);
        for (String part : List.of("user", "password", "host", "dbname")) {
            Optional.ofNullable(uri.group(part))
                    .filter(value -> !value.isEmpty())
                    .ifPresent(value -> settings.put(part, decode(value)));
        }
        Arrays.stream(query.split("&"))
                .filter(parameter -> !parameter.isEmpty())
                .map(parameter -> parameter.split("=", 2))
                .forEach(pair -> settings.put(pair[0], pair.length > 1 ? decode(pair[1]) : ""));
        List<String> servers = settings.containsKey("service") && !settings.containsKey("host")
                ? List.of()
                : servers(settings.getOrDefault("host", "localhost"), settings.getOrDefault("port", "5432"));
        String database = settings.getOrDefault("dbname", "");
        settings.keySet().removeAll(Set.of("host", "port", "dbname"));
        settings.computeIfPresent("target_session_attrs", (name, value) -> SERVER_TYPES.getOrDefault(value, value));
        Map<String, String> parameters = new HashMap<>();
        settings.forEach((name, value) -> parameters.put(DRIVER_NAMES.getOrDefault(name, name), value));
        // With "///" the driver would connect to localhost instead of the service's host.
        return Optional.of(new PostgresUrl(servers, database, parameters)
                .jdbcUrl()
                .replace(":///", database.isEmpty() ? "://" : ":"));
    }

    private static List<String> servers(String hostList, String portList) {
        String[] hosts = hostList.split(",", -1);
        String[] ports = portList.split(",", -1);
        if (hostList.contains("/")) {
            throw PostgresUrl.invalid("Unix sockets are not supported; use a TCP host such as localhost");
        }
        if (ports.length != 1 && ports.length != hosts.length) {
            throw PostgresUrl.invalid("the numbers of hosts and ports differ");
        }
        List<String> servers = new ArrayList<>();
        for (int i = 0; i < hosts.length; i++) {
            String host = hosts[i].matches("[^\\[]*:.*:.*") ? "[" + hosts[i] + "]" : hosts[i];
            servers.add(host.matches(".*:[^]]*") ? host : host + ":" + ports[i % ports.length]);
        }
        return servers;
    }

    private static Map<String, String> variables(Map<String, String> names, Map<String, String> environment) {
        Map<String, String> settings = new HashMap<>();
        names.forEach((variable, name) -> settings.put(name, environment.getOrDefault(variable, "")));
        settings.values().removeIf(String::isEmpty);
        return settings;
    }

    /** Unlike in a JDBC URL, a plus sign is not a space. */
    private static String decode(String value) {
        try {
            return URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw PostgresUrl.invalid("invalid percent-encoding; write % as %25");
        }
    }
}
