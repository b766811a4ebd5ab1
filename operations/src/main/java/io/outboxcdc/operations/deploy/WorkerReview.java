package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.connect.ConfigCheck;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Turns a worker's validation into findings about invalid and unknown settings. */
final class WorkerReview {

    private static final String ROTATION =
            " After a password change, see docs/how-to/tls-and-kubernetes.md#rotate-passwords.";

    private WorkerReview() {}

    static List<Problem> problems(Map<String, String> settings, ConfigCheck check) {
        return problems(settings, check, Set.of(), Optional.empty());
    }

    /**
     * Reports invalid and unknown settings. {@code deployed} names those that the connector already runs with.
     */
    static List<Problem> problems(
            Map<String, String> settings, ConfigCheck check, Set<String> deployed, Optional<DatabaseAddress> database) {
        List<Problem> problems = new ArrayList<>();
        check.problems()
                .forEach((setting, errors) ->
                        errors.forEach(error -> problems.add(rejected(setting, error, settings, database))));
        problems.addAll(new UndeclaredSettings(settings, check).findings(deployed));
        return problems;
    }

    /** Corrects misspelt names, except the accepted ones, so that further checks see the intended value instead of the default. */
    static Map<String, String> withCorrectedNames(
            Map<String, String> settings, ConfigCheck check, Set<String> accepted) {
        Map<String, String> meant = new TreeMap<>(settings);
        new UndeclaredSettings(settings, check)
                .corrections(accepted)
                .forEach((misspelt, name) -> meant.putIfAbsent(name, settings.get(misspelt)));
        return meant;
    }

    /** Debezium attributes every connection failure to the host name. */
    private static Problem rejected(
            String setting, String error, Map<String, String> settings, Optional<DatabaseAddress> database) {
        String object = "setting " + setting;
        String problem = "the worker refuses " + setting + ": " + error;
        String login = "the worker cannot log in to the database as "
                + Pipeline.of(settings).settings().text("database.user").orElse("database.user");
        if (HiddenLoginError.is(setting, error)) {
            return Problem.error(
                    setting,
                    object,
                    login + ", and only its log has the cause",
                    HiddenLoginError.advice(Pipeline.of(settings), database) + ROTATION);
        }
        return loginFix(setting, error)
                .map(fix -> Problem.error(setting, object, login + ": " + error, fix))
                .orElseGet(() -> Problem.error(setting, object, problem, "Correct " + setting + "."));
    }

    private static Optional<String> loginFix(String setting, String error) {
        if (error.contains("authentication failed")) {
            return Optional.of(
                    "Correct database.user or database.password, or the secret that it refers to." + ROTATION);
        }
        if (error.matches("(?s).*(too many (clients|connections)|remaining connection slots).*")) {
            return Optional.of("Close idle sessions, or raise max_connections or the role's CONNECTION LIMIT.");
        }
        if (error.contains("does not support SSL")) {
            return Optional.of("Enable TLS on the server, or set database.sslmode to disable.");
        }
        if (error.contains("root certificate") || error.contains("PKIX path")) {
            return Optional.of(
                    "Copy the server's CA certificate to each worker, and set database.sslrootcert to its path.");
        }
        if (setting.equals("database.hostname") && error.contains("FATAL:")) {
            return Optional.of(
                    "The server was reached, and refused the connection. Check the role, pg_hba.conf, and the database that the message names.");
        }
        return Optional.empty();
    }
}
