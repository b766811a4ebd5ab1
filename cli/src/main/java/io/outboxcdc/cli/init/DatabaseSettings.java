package io.outboxcdc.cli.init;

import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.pipeline.connect.file.ShippedConnector;
import io.outboxcdc.service.PostgresUrl;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * How the generated files reach PostgreSQL.
 *
 * @param connector the settings that replace those of the shipped connector file
 * @param url the same database for the monitor, without a login
 */
record DatabaseSettings(Map<String, String> connector, String url) {

    private static final String SHIPPED = "postgresql://localhost:5432/shop";
    private static final List<String> TLS = List.of("sslmode", "sslrootcert");

    /** For a shared worker, which reads a new password file without a restart, but no new variable. */
    static DatabaseSettings ofAddress(Map<String, String> environment, String passwordFile, Map<String, String> tls) {
        if (!passwordFile.matches("(/[\\w.-]+){2,}")) {
            throw new UsageError(
                    "--password-file must be an absolute path of letters, digits, dots, hyphens and underscores, such as /opt/kafka/secrets/database.password.");
        }
        PostgresUrl url = url(environment);
        if (url.servers().size() > 1) {
            throw new UsageError(
                    "JDBC_URL names several servers. For init, give the one address that leads to the primary.");
        }
        String server = url.servers().get(0);
        int colon = server.lastIndexOf(':');
        Map<String, String> settings = new TreeMap<>(Map.of(
                "database.hostname", server.substring(0, colon),
                "database.port", server.substring(colon + 1),
                "database.dbname", url.database(),
                "database.password", "${file:" + passwordFile + ":password}"));
        tls.forEach((key, value) -> settings.put("database." + key, value));
        return new DatabaseSettings(settings, new PostgresUrl(url.servers(), url.database(), tls).jdbcUrl());
    }

    /** For pods and Debezium Server, which serve only this pipeline. */
    static DatabaseSettings ofVariables(String prefix, Map<String, String> tls) {
        Map<String, String> settings = ShippedConnector.variables(prefix);
        tls.forEach((key, value) -> settings.put("database." + key, value));
        return new DatabaseSettings(
                settings, "jdbc:postgresql://${env:%sDB_HOST}:${env:%1$sDB_PORT}/${env:%1$sDB_NAME}".formatted(prefix));
    }

    /** The TLS parameters of {@code JDBC_URL} and of libpq's variables. Without them, the connector verifies the server, as the shipped file does. */
    static Map<String, String> tls(Map<String, String> environment) {
        Map<String, String> tls = new TreeMap<>(url(environment).parameters());
        tls.keySet().retainAll(TLS);
        return tls;
    }

    private static PostgresUrl url(Map<String, String> environment) {
        String given = Objects.toString(environment.get("JDBC_URL"), "");
        try {
            return PostgresUrl.parse(given.isBlank() ? SHIPPED : given, environment);
        } catch (IllegalArgumentException e) {
            throw new UsageError("cannot use JDBC_URL. " + e.getMessage());
        }
    }
}
