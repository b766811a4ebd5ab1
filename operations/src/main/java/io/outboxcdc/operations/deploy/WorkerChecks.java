package io.outboxcdc.operations.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.Findings;
import io.outboxcdc.pipeline.connect.ConfigCheck;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.postgres.LoginFailure;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.router.OutboxRouter;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Whether the worker accepts a connector's settings, can log in with them, and has the versions that they need. */
record WorkerChecks(Map<String, String> settings, Findings out) {

    private static final String HOST = "database.hostname";
    private static final String TLS_MODE = "database.sslmode";
    private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127(\\.\\d+){3}|\\[?::1]?");
    private static final String UPGRADE = "Upgrade the worker's Debezium to 3.3 or later";

    /** RDS has groups of its own that replicate and never log in. */
    private static final String LOCKED_ROLES = """
            SELECT oid::regrole::text FROM pg_roles
            WHERE NOT rolcanlogin AND rolname NOT LIKE 'rds%'
                AND (rolreplication OR pg_has_role(oid, to_regrole('rds_replication'), 'MEMBER'))
            ORDER BY rolname LIMIT 10
            """;

    /** Reports invalid and unknown settings. {@code deployed} names those that the connector already runs with. */
    void validation(ConfigCheck check, Set<String> deployed, CheckSession session) {
        // Our connector refuses a login's setting only if its placeholder is unresolved, which is why the login failed.
        Optional<String> unresolved = Stream.of("database.user", "database.password")
                .filter(key -> pipeline().settings().isReference(key)
                        && check.problems().containsKey(key))
                .findFirst();
        check.problems()
                .forEach((setting, errors) -> errors.forEach(error -> {
                    if (unresolved.equals(Optional.of(setting))) {
                        error(setting, error, Optional.of("Correct the workers' config provider, or the placeholder."));
                    } else if (!setting.equals(HOST)) {
                        error(
                                setting,
                                "the worker refuses " + setting + ": " + error,
                                Optional.of("Correct " + setting + "."));
                    } else if (unresolved.isEmpty()) {
                        failedLogin(error, session);
                    }
                }));
        out.all().addAll(new UndeclaredSettings(settings, check).findings(deployed));
    }

    /** Debezium attributes every connection failure to the host name. */
    private void failedLogin(String error, CheckSession session) {
        ConnectorSettings given = pipeline().settings();
        String login = "the worker cannot log in to the database as "
                + given.text("database.user").orElse("database.user");
        // Connect 4.2.2 and 4.3.2 withhold the error of a setting that comes from a config provider.
        if (error.contains("resolved from the config provider")) {
            String rotation = " After a password change, see docs/how-to/tls-and-kubernetes.md#rotate-passwords.";
            error(HOST, login + ", and only its log has the cause", Optional.of(whereToLook(session) + rotation));
            return;
        }
        Optional<LoginFailure> cause = LoginFailure.quotedIn(error);
        // Debezium's class does not say whether it has sent a placeholder.
        boolean mayBeUnresolved = cause.equals(Optional.of(LoginFailure.PASSWORD))
                && given.isReference("database.password")
                && !pipeline().usesOutboxConnector();
        String first = mayBeUnresolved
                ? "A worker that does not resolve the placeholder sends it as the password, so check its config.providers first. "
                : "";
        error(HOST, login + ": " + error, cause.map(known -> first + known.connectorAdvice()));
    }

    private String whereToLook(CheckSession session) {
        String keys = "database.password and database.user, then database.hostname and database.port";
        if (pipeline().readsBinlog()) {
            return "Check " + keys + ".";
        }
        String advice = "Check " + keys
                + ", then database.sslrootcert, the role's LOGIN attribute and CONNECTION LIMIT, pg_hba.conf and max_connections.";
        // The catalog checks cover a role whose name is known.
        List<String> locked = pipeline().role().isPresent()
                ? List.of()
                : session.ask(connection -> Sql.texts(connection, LOCKED_ROLES)).orElse(List.of());
        return locked.isEmpty()
                ? advice
                : "These replication roles lack LOGIN: " + String.join(", ", locked)
                        + ". If the connector uses one of them, that is the cause. " + advice;
    }

    private void error(String setting, String cause, Optional<String> advice) {
        out.all().add(Problem.error(setting, "setting " + setting, cause, advice));
    }

    /** Validates the routers' options without a worker. Another check reports unknown names. */
    void routerOptions() {
        for (Router given :
                pipeline().routers().stream().filter(router -> !router.stock()).toList()) {
            try (OutboxRouter<SourceRecord> router = new OutboxRouter<>()) {
                Map<String, String> options = new HashMap<>(given.options().raw());
                options.keySet()
                        .removeIf(name -> !router.config().names().contains(name)
                                || given.options().isReference(name));
                router.configure(options);
            } catch (ConfigException e) {
                out.on("router")
                        .error(
                                "transforms." + given.alias(),
                                "the router refuses its options: " + e.getMessage(),
                                "Correct them.");
            }
        }
    }

    /**
     * Asks for a choice about TLS. The driver's default accepts any certificate, and the worker does not read {@code PGSSLMODE}. It is only
     * a warning for a connector that already runs like this, since refusing its update would protect nothing.
     */
    void tls(Optional<Pipeline> deployed) {
        unsecuredHost(pipeline())
                .ifPresent(host -> out.on("setting " + TLS_MODE)
                        .errorIf(
                                deployed.flatMap(WorkerChecks::unsecuredHost).isEmpty(),
                                TLS_MODE,
                                "the connector would log in to " + host + " without verifying the server",
                                "Set " + TLS_MODE + "=verify-full and database.sslrootcert, or " + TLS_MODE
                                        + "=prefer on a network that you trust."));
    }

    /** A host that a config provider supplies is unknown. */
    private static Optional<String> unsecuredHost(Pipeline pipeline) {
        boolean chosen = pipeline.settings().raw().entrySet().stream()
                .anyMatch(setting -> setting.getKey().matches("(database|driver)\\.sslmode")
                        && !setting.getValue().isBlank());
        return chosen || pipeline.readsBinlog() || pipeline.settings().isReference(HOST)
                ? Optional.empty()
                : pipeline.settings()
                        .text(HOST)
                        .filter(LOOPBACK.asMatchPredicate().negate());
    }

    /**
     * Checks the versions in the worker's {@code /connector-plugins}, among which Kafka's own converter has the worker's. Also corrects the
     * advice about a binlog guard that has been found so far.
     */
    void versions(JsonNode plugins) {
        ConnectorSettings given = pipeline().settings();
        PluginVersions debezium = PluginVersions.of(plugins, given.plugin("connector.class"));
        PluginVersions kafka = PluginVersions.of(plugins, "kafka.connect.json.JsonConverter");
        // Before 3.7, Debezium uses a class that Kafka 4.4 has moved. From 5.0 on, a number can be a vendor's own.
        if (!kafka.areBefore(4, 4) && kafka.areBefore(5, 0) && debezium.areBefore(3, 7)) {
            out.error(
                    "DEBEZIUM_VERSION",
                    "no task of Debezium " + debezium + " can start on Kafka Connect " + kafka,
                    "Upgrade the worker's Debezium to 3.7 or later.");
        }
        if (!pipeline().readsBinlog() || !debezium.areBefore(3, 3)) {
            return;
        }
        String problem = "BinlogReconnectGuard cannot run on the worker's Debezium " + debezium;
        out.all()
                .replaceAll(found -> found.code().equals("converters")
                        ? found.withFix(UPGRADE + ", then add the guard: " + problem + ".")
                        : found);
        if (given.list("converters").stream()
                .anyMatch(alias -> given.plugin(alias + ".type").equals("BinlogReconnectGuard"))) {
            out.error(
                    "DEBEZIUM_VERSION",
                    problem,
                    UPGRADE
                            + ". Until then, remove the guard from converters; a pause or an outage can then lose events.");
        }
    }

    private Pipeline pipeline() {
        return Pipeline.of(settings);
    }
}
