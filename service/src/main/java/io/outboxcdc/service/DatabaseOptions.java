package io.outboxcdc.service;

import java.util.HashMap;
import java.util.Map;

/** The keys of the three options that describe a database connection. */
public record DatabaseOptions(String url, String user, String password) {

    /**
     * Rewrites the URL as a JDBC URL and moves its credentials to the other two options, because logs and pages show the URL.
     *
     * @param onlyDatabase whether the environment's connection variables refer to this database
     */
    public void resolve(ConfigurationFile file, boolean onlyDatabase) {
        boolean fromEnvironment = onlyDatabase && Endpoint.JDBC_URL.applyTo(file, url);
        if (!file.has(url)) {
            return;
        }
        if (onlyDatabase && !file.has(password)) {
            file.set(password, file.environment().getOrDefault("PGPASSWORD", ""));
        }
        // No variable may redirect a URL that the file gives, but those that secure a connection always apply.
        Map<String, String> libpq = new HashMap<>(file.environment());
        libpq.keySet().removeIf(name -> !fromEnvironment && !Libpq.securesConnection(name));
        libpq.remove("PGPASSWORD");
        if (file.has(user)) {
            libpq.remove("PGUSER");
        }
        String text = file.entries().getOrDefault(url, "");
        boolean exposed = file.isLiteral(url) && PostgresUrl.hasPassword(text);
        try {
            PostgresUrl parsed = PostgresUrl.parse(text, libpq);
            if (!file.isLiteral(url) || !text.startsWith("jdbc:") || !libpq.isEmpty()) {
                parsed.parameter("user").ifPresent(name -> file.set(user, name));
                parsed.parameter("password").ifPresent(secret -> file.set(password, secret));
                file.set(url, parsed.withoutCredentials().jdbcUrl());
                exposed |= parsed.parameter("sslpassword").isPresent();
            }
        } catch (IllegalArgumentException e) {
            file.problem(url + (fromEnvironment ? " (from --jdbc-url or the environment): " : ": ") + e.getMessage());
        }
        if (exposed) {
            file.problem(url + " contains a password; set " + password + "=${env:NAME} instead");
        }
    }
}
