package io.outboxcdc.monitor.config;

import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.service.DatabaseOptions;
import io.outboxcdc.service.Endpoint;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.service.Values;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Merges connection flags and environment variables into the configuration. They describe one database and one cluster. */
final class ConnectionDefaults {
    static final String NAME = "main";

    private ConnectionDefaults() {}

    static void apply(ConfigurationFile file) {
        Map<String, String> environment = file.environment();
        Optional.ofNullable(environment.get("OUTBOX_WEBHOOK_URL"))
                .ifPresent(url -> setIfAbsent(file, Option.ALERT_WEBHOOK.key(), url));
        boolean implicit = !file.has(Option.DATABASES.key())
                && Endpoint.JDBC_URL.value(environment).isPresent();
        if (implicit) {
            file.set(Option.DATABASES.key(), NAME);
        }
        // Adding a second database to a monitor that was started from variables must not cost it its connectors.
        boolean findsConnectors = implicit
                || (Values.names(file.entries().getOrDefault(Option.DATABASES.key(), ""))
                                        .size()
                                > 1
                        && NamedInFile.of(file).slots().isEmpty());
        if (!file.has(Option.CLUSTERS.key())
                && (Endpoint.CONNECT_URL.isOverridden(environment)
                        || (findsConnectors
                                && Endpoint.CONNECT_URL.value(environment).isPresent()))) {
            file.set(Option.CLUSTERS.key(), NAME);
        }
        List<String> databases = names(file, Option.DATABASES, Endpoint.JDBC_URL);
        List<String> clusters = names(file, Option.CLUSTERS, Endpoint.CONNECT_URL, Endpoint.KAFKA_BOOTSTRAP_SERVERS);
        for (String name : databases) {
            defaultSlot(file, name, databases.size() == 1 ? clusters : List.of());
            logins(file, name, databases.size() == 1);
        }
        if (databases.size() == 1) {
            Optional.ofNullable(environment.get("OUTBOX_WAL_VOLUME"))
                    .ifPresent(size -> setIfAbsent(file, Option.DATABASE_WAL_VOLUME.key(databases.get(0)), size));
        }
        if (clusters.size() == 1) {
            cluster(file, clusters.get(0));
        }
    }

    private static void logins(ConfigurationFile file, String database, boolean onlyDatabase) {
        DatabaseOptions keys = new DatabaseOptions(
                Option.DATABASE_URL.key(database),
                Option.DATABASE_USER.key(database),
                Option.DATABASE_PASSWORD.key(database));
        boolean hadPassword = file.has(keys.password());
        keys.resolve(file, onlyDatabase);
        String password = file.entries().getOrDefault(keys.password(), "");
        boolean namesPassword = hadPassword
                || !(password.isEmpty() || password.equals(file.environment().get("PGPASSWORD")));
        InstalledLogins.of(role(file, keys)).ifPresent(logins -> {
            logins.password(file, "monitor")
                    .filter(any -> !namesPassword)
                    .ifPresent(own -> file.set(keys.password(), own));
            logins.addTo(file, "maintenance", Option.UPKEEP_USER.key(database), Option.UPKEEP_PASSWORD.key(database));
            logins.addTo(file, "recovery", Option.RECOVERY_USER.key(database), Option.RECOVERY_PASSWORD.key(database));
        });
    }

    /** The monitor's role; empty text if the URL is invalid, which is reported elsewhere. */
    private static String role(ConfigurationFile file, DatabaseOptions keys) {
        String option = file.has(keys.user())
                ? file.entries().getOrDefault(keys.user(), "")
                : Option.DATABASE_USER.byDefault().orElseThrow();
        try {
            return PostgresUrl.parse(file.entries().getOrDefault(keys.url(), ""), Map.of())
                    .parameter("user")
                    .orElse(option);
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    /** Without a list of slots, the default slot must exist only if the file has options for it. */
    private static void defaultSlot(ConfigurationFile file, String database, List<String> clusters) {
        String slots = Option.DATABASE_SLOTS.key(database);
        if (file.has(slots) && !file.entries().getOrDefault(slots, "").strip().equals("*")) {
            return;
        }
        if (!file.under("database." + database + ".slot.outbox.").isEmpty()) {
            file.set(slots, "outbox,*");
        }
        if (clusters.size() == 1) {
            setIfAbsent(file, Option.SLOT_CONNECTOR.key(database, "outbox"), clusters.get(0) + "/outbox");
        }
    }

    private static void cluster(ConfigurationFile file, String name) {
        boolean fromEnvironment = Endpoint.CONNECT_URL.applyTo(file, Option.CLUSTER_URL.key(name));
        if (fromEnvironment) {
            setIfAbsent(file, Option.CLUSTER_USER.key(name), file.environment().getOrDefault("CONNECT_USER", ""));
            setIfAbsent(
                    file, Option.CLUSTER_PASSWORD.key(name), file.environment().getOrDefault("CONNECT_PASSWORD", ""));
        }
        // Reading Kafka is optional, so KAFKA_BOOTSTRAP_SERVERS alone does not enable it for a cluster that the file
        // configures.
        if (fromEnvironment
                || Endpoint.KAFKA_BOOTSTRAP_SERVERS.isOverridden(file.environment())
                || !file.under(Option.CLUSTER_KAFKA.key(name, "")).isEmpty()) {
            Endpoint.KAFKA_BOOTSTRAP_SERVERS.applyTo(file, Option.CLUSTER_KAFKA.key(name, "bootstrap.servers"));
        }
    }

    private static List<String> names(ConfigurationFile file, Option list, Endpoint... endpoints) {
        List<String> names = Values.names(file.entries().getOrDefault(list.key(), ""));
        for (Endpoint endpoint : endpoints) {
            if (names.size() != 1 && endpoint.isOverridden(file.environment())) {
                file.problem("%s (%s) needs exactly one entry in %s, which has %d; %s"
                        .formatted(
                                endpoint.flag(),
                                endpoint.ownVariable(),
                                list.key(),
                                names.size(),
                                names.isEmpty()
                                        ? "add " + endpoints[0].flag()
                                        : "set each address in the file instead"));
            }
        }
        return names;
    }

    private static void setIfAbsent(ConfigurationFile file, String key, String value) {
        if (!file.has(key)) {
            file.set(key, value);
        }
    }
}
