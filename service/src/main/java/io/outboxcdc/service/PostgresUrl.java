package io.outboxcdc.service;

import org.postgresql.Driver;
import org.postgresql.PGProperty;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A PostgreSQL connection URL, parsed by the JDBC driver.
 *
 * @param servers each as {@code host:port}
 * @param database empty for the driver's default, the user name
 * @param parameters driver parameters, including {@code user} and {@code password}
 */
public record PostgresUrl(List<String> servers, String database, Map<String, String> parameters) {
    private static final String FORM =
            "jdbc:postgresql://host:port/database?user=... or postgresql://user@host:port/database";

    /**
     * Matches a URL with a password, including {@code user:password@host}. The driver mistakes that form for a host name, and
     * quotes it in errors.
     */
    private static final Pattern WITH_PASSWORD =
            Pattern.compile("(?i)password=|^jdbc:postgresql://[^?]*@|^postgres(ql)?://[^/:]*:[^?]*@");

    public PostgresUrl {
        servers = List.copyOf(servers);
        parameters = Collections.unmodifiableMap(new TreeMap<>(parameters));
    }

    /**
     * Parses a JDBC URL or a libpq URI.
     *
     * @param environment its libpq variables supply what the URL omits; for a JDBC URL, only credentials and TLS settings
     * @throws IllegalArgumentException with a message that does not quote the URL
     */
    public static PostgresUrl parse(String text, Map<String, String> environment) {
        // Tools such as docker --env-file keep the quotes of NAME='value'.
        String given = text.strip().replaceFirst("^(['\"])(.*)\\1$", "$2");
        if (given.matches("(?is)(jdbc:)?(mysql|mariadb)[:+].*")) {
            throw invalid(
                    "not a valid PostgreSQL URL. This needs PostgreSQL; for MySQL and MariaDB, see docs/how-to/use-mysql.md");
        }
        String url = Libpq.toJdbcUrl(given, environment).orElse(given);
        Properties defaults = new Properties();
        // A default password keeps the driver from reading .pgpass here.
        defaults.setProperty("password", "");

        defaults.putAll(Libpq.credentialsAndTls(environment));
        if (url.matches(".*[?&]ssl(=true)?(&.*)?")) {
            // For the driver this means verify-full, unless there is an sslmode.
            defaults.remove("sslmode");
        }
        if (url.matches(".*[?&]service=.*")) {
            // The empty default would hide the service's password.
            defaults.remove("password", "");
        } else if (given.startsWith("jdbc:")
                && !environment.getOrDefault("PGSERVICE", "").isEmpty()) {
            DriverLog.warnOnce("PGSERVICE is ignored with a JDBC URL. To use it, pass a postgresql:// URI, or no URL.");
        }
        Properties parsed = byDriver(url, defaults);
        String[] hosts = parsed.getProperty("PGHOST", "").split(",", -1);
        String[] ports = parsed.getProperty("PGPORT", "").split(",", -1);
        Map<String, String> parameters = new TreeMap<>();
        parsed.stringPropertyNames().forEach(name -> parameters.put(name, parsed.getProperty(name)));
        parameters.keySet().removeAll(Set.of("PGHOST", "PGPORT", "PGDBNAME"));
        parameters.replace("password", "", defaults.getProperty("password", ""));
        parameters.remove("password", "");
        parameters.keySet().forEach(name -> Libpq.warning(name).ifPresent(DriverLog::warnOnce));
        return new PostgresUrl(
                IntStream.range(0, hosts.length)
                        .mapToObj(i -> hosts[i] + ":" + ports[i])
                        .toList(),
                parsed.getProperty("PGDBNAME", ""),
                parameters);
    }

    /** Whether the text, which need not be a valid URL, appears to contain a password. */
    public static boolean hasPassword(String url) {
        return WITH_PASSWORD.matcher(url).find();
    }

    public Optional<String> parameter(String name) {
        return Optional.ofNullable(parameters.get(name));
    }

    /** The password of the URL, or else the one in the user's {@code .pgpass}, or else an empty one. */
    public String effectivePassword() {
        return parameter("password")
                .orElseGet(() -> byDriver(jdbcUrl(), new Properties()).getProperty("password", ""));
    }

    /** Adds a parameter unless it is set. */
    public PostgresUrl withDefault(String name, String value) {
        Map<String, String> more = new TreeMap<>(parameters);
        more.putIfAbsent(name, value);
        return new PostgresUrl(servers, database, more);
    }

    public PostgresUrl withoutCredentials() {
        Map<String, String> rest = new TreeMap<>(parameters);
        rest.keySet().removeAll(Set.of("user", "password"));
        return new PostgresUrl(servers, database, rest);
    }

    /** The URL for the driver, including any password. */
    public String jdbcUrl() {
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        parameters.forEach((name, value) -> query.add(name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8)));
        return "jdbc:postgresql://" + String.join(",", servers) + "/"
                + URLEncoder.encode(database, StandardCharsets.UTF_8) + query;
    }

    @Override
    public String toString() {
        return String.join(",", servers) + "/" + database;
    }

    private static Properties byDriver(String url, Properties defaults) {
        String[] addressAndQuery = url.split("\\?", 2);
        checkSeparators(addressAndQuery[0], addressAndQuery.length > 1 ? addressAndQuery[1] : "");
        DriverLog.withholdUrls();
        try {
            return Optional.ofNullable(Driver.parseURL(url, defaults))
                    .orElseThrow(() -> invalid("not a valid PostgreSQL URL"));
        } catch (IndexOutOfBoundsException e) {
            throw invalid("the host list has an empty entry");
        }
    }

    /** Rejects misplaced separators, which could make a password part of a name that errors and server logs quote. */
    static void checkSeparators(String address, String query) {
        List<String> others = Arrays.stream(query.split("&"))
                .filter(parameter -> !parameter.matches("|(ssl)?password=.*"))
                .toList();
        if (hasPassword(address) || others.stream().anyMatch(PostgresUrl::hasPassword)) {
            throw invalid("the user or password is misplaced; parameters follow one ? and are separated by &");
        }
        if (others.stream().anyMatch(parameter -> !parameter.contains("=") && PGProperty.forName(parameter) == null)) {
            throw invalid("a parameter has no value; inside a value, write & as %26 and ? as %3F");
        }
    }

    static IllegalArgumentException invalid(String problem) {
        return new IllegalArgumentException(problem + ". Expected " + FORM);
    }
}
