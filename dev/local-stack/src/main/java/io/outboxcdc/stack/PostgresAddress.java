package io.outboxcdc.stack;

import io.outboxcdc.admin.connect.Poll;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Where a PostgreSQL database is, and as whom to enter it.
 *
 * @param password never shown by {@link #toString()}
 * @param tls the driver's parameters whose names begin with {@code ssl}, such as {@code sslmode}; sorted, perhaps none
 */
public record PostgresAddress(
        String host, int port, String database, String user, String password, SortedMap<String, String> tls) {

    private static final String LOGIN_TIMEOUT_SECONDS = "10";
    /** Class of SQLSTATE, see PostgreSQL's documentation, appendix A. */
    private static final String REFUSED_LOGIN = "28";

    private static final String TLS = "ssl";

    private static final String FORM = "jdbc:postgresql://host:port/database?user=...&password=...";

    /** Takes a copy of the parameters. */
    public PostgresAddress {
        tls = Collections.unmodifiableSortedMap(new TreeMap<>(tls));
    }

    /** An address without parameters for TLS: the driver encrypts when the server offers it, and verifies nothing. */
    public PostgresAddress(String host, int port, String database, String user, String password) {
        this(host, port, database, user, password, new TreeMap<>());
    }

    /**
     * Reads an address by the rules of the PostgreSQL JDBC driver.
     *
     * @return the address; its password is empty when the URL has none
     * @throws StackException if it is not such a URL, names several hosts, leaves out the user, or has parameters besides
     *     user, password and those of TLS
     */
    public static PostgresAddress parse(String jdbcUrl) {
        Map<String, String> parts = parts(jdbcUrl);
        List<String> problems = new ArrayList<>();
        if (parts.getOrDefault("PGHOST", "").contains(",")) {
            problems.add("it names several hosts, one is needed");
        }
        if (parts.getOrDefault("PGHOST", "").contains("@")) {
            problems.add("user and password stand before the host");
        }
        if (!parts.containsKey("user")) {
            problems.add("the user is missing");
        }
        List<String> others = otherParameters(jdbcUrl);
        // What has no = is the rest of a value, perhaps of the password.
        if (others.stream().anyMatch(parameter -> !parameter.contains("="))) {
            problems.add("a & is followed by no parameter; within a value it is written %26");
        }
        Set<String> names = new TreeSet<>();
        SortedMap<String, String> tls = new TreeMap<>();
        others.stream().filter(parameter -> parameter.contains("=")).forEach(parameter -> {
            String name = parameter.replaceFirst("=.*", "");
            if (name.startsWith(TLS)) {
                tls.put(name, URLDecoder.decode(parameter.substring(name.length() + 1), StandardCharsets.UTF_8));
            } else {
                names.add(name);
            }
        });
        if (!names.isEmpty()) {
            problems.add("the parameters " + names + " are not understood here");
        }
        if (!problems.isEmpty()) {
            throw new StackException(
                    "JDBC URL not usable: %s. Expected %s".formatted(String.join("; ", problems), FORM));
        }
        return new PostgresAddress(
                part(parts, "PGHOST"),
                Integer.parseInt(part(parts, "PGPORT")),
                part(parts, "PGDBNAME"),
                part(parts, "user"),
                parts.getOrDefault("password", ""),
                tls);
    }

    /** This address with another password. */
    public PostgresAddress withPassword(String other) {
        return new PostgresAddress(host, port, database, user, other, tls);
    }

    /** The address as a JDBC URL, with user and password in it. */
    public String jdbcUrl() {
        return jdbcUrlWithoutPassword() + "&password=" + encoded(password);
    }

    /** As {@link #jdbcUrl()}, for places where the password must not be seen. */
    public String jdbcUrlWithoutPassword() {
        StringBuilder url = new StringBuilder(
                "jdbc:postgresql://%s:%d/%s?user=%s".formatted(host, port, encoded(database), encoded(user)));
        tls.forEach((name, value) -> url.append('&').append(name).append('=').append(encoded(value)));
        return url.toString();
    }

    /** Opens a connection, in ten seconds or not at all; the caller closes it. */
    public Connection connect() throws SQLException {
        Properties bounds = new Properties();
        bounds.setProperty("loginTimeout", LOGIN_TIMEOUT_SECONDS);
        return DriverManager.getConnection(jdbcUrl(), bounds);
    }

    /**
     * Waits until a connection can be opened; answers whether one could.
     *
     * @throws StackException at once when the server refuses the login
     */
    public boolean awaitReady(Duration atMost) {
        return Poll.until(
                () -> {
                    try (Connection connection = connect()) {
                        return connection.isValid(0);
                    } catch (SQLException e) {
                        if (String.valueOf(e.getSQLState()).startsWith(REFUSED_LOGIN)) {
                            throw new StackException(
                                    "PostgreSQL refuses the login at " + this + ": " + e.getMessage(), e);
                        }
                        return false;
                    }
                },
                atMost);
    }

    @Override
    public String toString() {
        return "%s:%d/%s as %s".formatted(host, port, database, user);
    }

    private static List<String> otherParameters(String jdbcUrl) {
        int question = jdbcUrl.indexOf('?');
        return question < 0
                ? List.of()
                : Arrays.stream(jdbcUrl.substring(question + 1).split("&"))
                        .filter(parameter -> !parameter.startsWith("user=") && !parameter.startsWith("password="))
                        .toList();
    }

    /** What the driver's own parser reads, its defaults filled in, by the names that it gives its properties. */
    private static Map<String, String> parts(String jdbcUrl) {
        try {
            Map<String, String> parts = new HashMap<>();
            for (DriverPropertyInfo property :
                    DriverManager.getDriver(jdbcUrl).getPropertyInfo(jdbcUrl, new Properties())) {
                if (property.value != null) {
                    parts.put(property.name, property.value);
                }
            }
            return parts;
        } catch (SQLException e) {
            // The driver's message is left out: it would repeat the URL, and with it the password.
            throw new StackException("Not a JDBC URL of PostgreSQL. Expected " + FORM);
        }
    }

    private static String part(Map<String, String> parts, String name) {
        String value = parts.get(name);
        if (value == null) {
            throw new StackException("Not a JDBC URL of PostgreSQL: it lacks %s. Expected %s".formatted(name, FORM));
        }
        return value;
    }

    private static String encoded(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8);
    }
}
