package io.outboxcdc.stack;

import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.service.PostgresUrl;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The address of a PostgreSQL database, with a login.
 *
 * @param host with several servers, the whole list except the last port: {@code a:5432,b}
 * @param password never shown by {@link #toString()}
 * @param tls the driver's parameters except user and password, such as {@code sslmode}
 */
public record PostgresAddress(
        String host, int port, String database, String user, String password, SortedMap<String, String> tls) {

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
     * Parses the URL of a database for the local stack, which needs a single host. See {@link #of} for any URL.
     *
     * @return the address; its password is empty when the URL has none
     * @throws StackException if it is not such a URL, names several hosts, leaves out the user, or has parameters besides
     *     user, password and those of TLS
     */
    public static PostgresAddress parse(String jdbcUrl) {
        PostgresUrl url;
        try {
            url = PostgresUrl.parse(jdbcUrl, Map.of());
        } catch (IllegalArgumentException e) {
            throw new StackException("Not a JDBC URL of PostgreSQL: " + e.getMessage());
        }
        List<String> problems = new ArrayList<>();
        if (url.servers().size() > 1) {
            problems.add("it names several hosts");
        }
        if (url.parameter("user").isEmpty()) {
            problems.add("the user is missing");
        }
        List<String> names = url.withoutCredentials().parameters().keySet().stream()
                .filter(name -> !name.startsWith(TLS))
                .toList();
        if (!names.isEmpty()) {
            problems.add("the parameters " + names + " are not supported here");
        }
        if (!problems.isEmpty()) {
            throw new StackException(
                    "JDBC URL not usable: %s. Expected %s".formatted(String.join("; ", problems), FORM));
        }
        return of(url);
    }

    /** Keeps all hosts and driver parameters. As in libpq, the user defaults to the system user, and the database to the user. */
    public static PostgresAddress of(PostgresUrl url) {
        String servers = String.join(",", url.servers());
        int colon = servers.lastIndexOf(':');
        DatabaseAddress address = new DatabaseAddress(url);
        return new PostgresAddress(
                servers.substring(0, colon),
                Integer.parseInt(servers.substring(colon + 1)),
                address.database(),
                address.user(),
                address.password(),
                new TreeMap<>(url.withoutCredentials().parameters()));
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

    /** Opens a connection with a timeout of ten seconds. The caller closes it. */
    public Connection connect() throws SQLException {
        // Lets SQL name the outbox's supporting tables without their schema.
        return DatabaseAddress.open(jdbcUrl(), Map.of("currentSchema", "public,outbox_cdc"));
    }

    DatabaseAddress address() {
        return new DatabaseAddress(PostgresUrl.parse(jdbcUrl(), Map.of()));
    }

    @Override
    public String toString() {
        return "%s:%d/%s as %s".formatted(host, port, database, user);
    }

    private static String encoded(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8);
    }
}
