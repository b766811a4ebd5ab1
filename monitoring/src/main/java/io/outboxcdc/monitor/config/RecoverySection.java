package io.outboxcdc.monitor.config;

import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.service.PostgresUrl;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Reads the recovery's login for one database. */
record RecoverySection(Entries entries) {

    /** Empty unless recovery is enabled. */
    Optional<DatabaseAddress> read() {
        Optional<String> user = entries.optional(Option.RECOVERY_USER);
        Optional<String> password = entries.optional(Option.RECOVERY_PASSWORD);
        if (user.isEmpty() && password.isPresent()) {
            entries.problem(Option.RECOVERY_PASSWORD, "has no effect without " + entries.key(Option.RECOVERY_USER));
        }
        try {
            return user.map(name -> login(name, password));
        } catch (IllegalArgumentException e) {
            // The database's own section reports a missing or invalid URL.
            return Optional.empty();
        }
    }

    private DatabaseAddress login(String user, Optional<String> password) {
        PostgresUrl url = PostgresUrl.parse(entries.text(Option.DATABASE_URL), Map.of());
        Map<String, String> parameters = new HashMap<>(url.parameters());
        parameters.put("user", user);
        password.ifPresent(secret -> parameters.put("password", secret));
        return new DatabaseAddress(new PostgresUrl(url.servers(), url.database(), parameters));
    }
}
