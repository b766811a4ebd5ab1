package io.outboxcdc.service;

import org.postgresql.PGProperty;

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

    private static final Map<String, String> OTHER_VARIABLES = Map.ofEntries(
            Map.entry("PGHOST", "host"),
            Map.entry("PGHOSTADDR", "hostaddr"),
            Map.entry("PGPORT", "port"),
            Map.entry("PGDATABASE", "dbname"),
            Map.entry("PGOPTIONS", "options"),
            Map.entry("PGAPPNAME", "application_name"),
            Map.entry("PGCONNECT_TIMEOUT", "connect_timeout"),
            Map.entry("PGCHANNELBINDING", "channel_binding"),
            Map.entry("PGTARGETSESSIONATTRS", "target_session_attrs"),
            Map.entry("PGLOADBALANCEHOSTS", "load_balance_hosts"),
            Map.entry("PGREQUIREAUTH", "require_auth"),
            Map.entry("PGGSSENCMODE", "gssencmode"),
            Map.entry("PGKRBSRVNAME", "krbsrvname"),
            Map.entry("PGSSLNEGOTIATION", "sslnegotiation"),
            Map.entry("PGSSLCRL", "sslcrl"),
            Map.entry("PGSSLCRLDIR", "sslcrldir"),
            Map.entry("PGSSLMINPROTOCOLVERSION", "ssl_min_protocol_version"));

    private static final Map<String, String> DRIVER_NAMES = Map.ofEntries(
            Map.entry("application_name", "ApplicationName"),
            Map.entry("connect_timeout", "connectTimeout"),
            Map.entry("channel_binding", "channelBinding"),
            Map.entry("gssencmode", "gssEncMode"),
            Map.entry("keepalives", "tcpKeepAlive"),
            Map.entry("krbsrvname", "kerberosServerName"),
            Map.entry("load_balance_hosts", "loadBalanceHosts"),
            Map.entry("require_auth", "requireAuth"),
            Map.entry("sslnegotiation", "sslNegotiation"),
            Map.entry("target_session_attrs", "targetServerType"));

    /** The keywords that the driver has no equivalent for. */
    private static final Pattern UNSUPPORTED = Pattern.compile(
            "hostaddr|passfile|fallback_application_name|keepalives_(idle|interval|count)|tcp_user_timeout|require(ssl|peer)"
                    + "|ssl(compression|certmode|crl|crldir|sni|keylogfile)|(ssl_)?(min|max)_protocol_version|gssdelegation"
                    + "|scram_(client|server)_key|oauth_(issuer|client_id|client_secret|scope)");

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

    static boolean securesConnection(String variable) {
        return variable.matches("PG(SSL.*|CHANNELBINDING|REQUIREAUTH|GSSENCMODE)");
    }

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
        Map<String, String> settings = new HashMap<>();
        for (String part : List.of("user", "password", "host", "dbname")) {
            Optional.ofNullable(uri.group(part))
                    .filter(value -> !value.isEmpty())
                    .ifPresent(value -> settings.put(part, decode(value)));
        }
        Arrays.stream(query.split("&"))
                .filter(parameter -> !parameter.isEmpty())
                .map(parameter -> parameter.split("=", 2))
                .forEach(pair -> settings.put(pair[0], pair.length > 1 ? decode(pair[1]) : ""));
        // As in libpq, the URI overrides the service, which overrides the environment.
        String service = settings.getOrDefault("service", environment.getOrDefault("PGSERVICE", ""));
        if (!service.isEmpty()) {
            ServiceFile.read(service, environment).forEach(settings::putIfAbsent);
        }
        variables(OTHER_VARIABLES, environment).forEach(settings::putIfAbsent);
        if (settings.containsKey("hostaddr") && !settings.containsKey("host")) {
            settings.put("host", settings.remove("hostaddr"));
        }
        List<String> servers =
                servers(settings.getOrDefault("host", "localhost"), settings.getOrDefault("port", "5432"));
        String database = settings.getOrDefault("dbname", "");
        settings.keySet().removeAll(Set.of("host", "port", "dbname", "service"));
        settings.computeIfPresent("target_session_attrs", (name, value) -> SERVER_TYPES.getOrDefault(value, value));
        settings.computeIfPresent("keepalives", (name, value) -> String.valueOf(!value.equals("0")));
        settings.computeIfPresent("load_balance_hosts", (name, value) -> String.valueOf(value.equals("random")));
        Map<String, String> parameters = new HashMap<>();
        settings.forEach((name, value) -> parameters.put(DRIVER_NAMES.getOrDefault(name, name), value));
        return Optional.of(new PostgresUrl(servers, database, parameters).jdbcUrl());
    }

    /**
     * A warning if the driver silently ignores this parameter. An unknown name gets none, because it may belong to a driver
     * plugin, or be part of a password with an unescaped ampersand.
     */
    static Optional<String> warning(String parameter) {
        String ignored = "The JDBC driver ignores the connection setting " + parameter + ".";
        if (UNSUPPORTED.matcher(parameter).matches()) {
            return Optional.of(ignored);
        }
        String meant = DRIVER_NAMES.getOrDefault(parameter, parameter);
        return Arrays.stream(PGProperty.values())
                .map(PGProperty::getName)
                .filter(name -> name.equalsIgnoreCase(meant) && !name.equals(parameter))
                .findFirst()
                .map(name -> ignored + " Use " + name + ".");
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
