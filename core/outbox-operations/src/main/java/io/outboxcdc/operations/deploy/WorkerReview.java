package io.outboxcdc.operations.deploy;

import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.internal.state.Cadence;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.service.NearestName;
import io.outboxcdc.service.internal.Excerpt;
import io.outboxcdc.sql.internal.task.RecoveryOption;
import org.postgresql.PGProperty;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Turns a worker's validation into findings about invalid and unknown settings. */
final class WorkerReview {

    /** Prefixes of settings that no plugin declares, because Connect or Debezium passes them on or matches them by pattern. */
    private static final List<String> PASSED_ON = List.of(
            "topic.creation.",
            "driver.",
            "internal.",
            "signal.consumer.",
            "signal.kafka.",
            "column.mask.",
            "column.truncate.",
            "snapshot.select.statement.overrides.",
            "topic.key.");

    /** Settings that Debezium reads without declaring them to Connect, in some supported version. */
    private static final Set<String> UNDECLARED = Set.of(
            "topic.heartbeat.prefix",
            "topic.heartbeat.name",
            "topic.delimiter",
            "topic.cache.size",
            "topic.transaction",
            "topic.regex",
            "topic.replacement",
            "offset.mismatch.strategy",
            "event.converting.failure.handling.mode",
            "money.fraction.digits",
            "poll.dispatch.interval.ms",
            "queue.provider.type",
            "read.only",
            "signal.file",
            "include.schema.changes");

    /** Harmless leftovers from Debezium 1 and from its other connectors. */
    private static final Predicate<String> LEFTOVER = Pattern.compile(
                    "database\\.server\\.(name|id)|(database|schema)\\.history\\..*")
            .asMatchPredicate();

    /** Debezium settings that list aliases, each of which is the prefix of further settings. */
    private static final List<String> PREFIX_LISTS = List.of("converters", "post.processors");

    private static final String TYPE = ".type";

    private WorkerReview() {}

    static List<Finding> problems(Map<String, String> settings, ConfigCheck check) {
        return problems(settings, check, Set.of(), Optional.empty());
    }

    /**
     * Reports invalid and unknown settings. {@code deployed} names those that the connector already runs with; an unknown one
     * among them blocks a change only if it belongs to a transform.
     */
    static List<Finding> problems(
            Map<String, String> settings, ConfigCheck check, Set<String> deployed, Optional<DatabaseAddress> database) {
        List<Finding> problems = new ArrayList<>();
        check.problems()
                .forEach((setting, errors) ->
                        errors.forEach(error -> problems.add(rejected(setting, error, settings, database))));
        for (String setting : unknown(settings, check)) {
            // OutboxRouter fails on an unknown option, unlike the stock router.
            boolean ofTransform = setting.startsWith("transforms.");
            boolean harmless = isHarmless(setting, settings) || (deployed.contains(setting) && !ofTransform);
            String shown = Excerpt.of(setting);
            problems.add(new Finding(
                    shown,
                    harmless ? Finding.Level.WARNING : Finding.Level.ERROR,
                    "setting " + shown,
                    "unknown setting " + shown + (ofTransform ? "" : ": Kafka Connect ignores it"),
                    NearestName.of(setting, check.knownKeys())
                            .map(nearest -> "Did you mean " + nearest + "?")
                            .orElse("Remove it.")));
        }
        return problems;
    }

    /** Corrects misspelt names, except the accepted ones, so that further checks see the intended value instead of the default. */
    static Map<String, String> withCorrectedNames(
            Map<String, String> settings, ConfigCheck check, Set<String> accepted) {
        Map<String, String> meant = new TreeMap<>(settings);
        for (String setting : unknown(settings, check)) {
            if (accepted.contains(setting) || isHarmless(setting, settings)) {
                continue;
            }
            String value = settings.get(setting);
            NearestName.of(setting, check.knownKeys()).ifPresent(nearest -> meant.putIfAbsent(nearest, value));
        }
        return meant;
    }

    /** The shipped files have a flush mode that came in Debezium 3.4. Before that, the task reports the safeguard that it lacks. */
    private static boolean isHarmless(String setting, Map<String, String> settings) {
        return LEFTOVER.test(setting)
                || (setting.equals("lsn.flush.mode") && "connector".equals(settings.get(setting)));
    }

    private static List<String> unknown(Map<String, String> settings, ConfigCheck check) {
        Set<String> passedOn = passedOn(settings, check);
        return settings.keySet().stream()
                // outboxctl reads it with any connector class.
                .filter(setting -> !setting.equals(RecoveryOption.ROWS_KEPT))
                .filter(setting -> !check.knownKeys().contains(setting) && !UNDECLARED.contains(setting))
                .filter(setting -> !setting.startsWith("database.")
                        || PGProperty.forName(setting.substring("database.".length())) == null)
                .filter(setting -> !setting.equals(Cadence.FLUSH_SETTING)
                        || Cadence.declaredFlush(Pipeline.of(settings)).isEmpty())
                .filter(setting -> passedOn.stream().noneMatch(setting::startsWith))
                .toList();
    }

    /** Debezium attributes every connection failure to the host name. */
    private static Finding rejected(
            String setting, String error, Map<String, String> settings, Optional<DatabaseAddress> database) {
        String object = "setting " + setting;
        String problem = "the worker refuses " + setting + ": " + error;
        String login = "the worker cannot log in to the database as "
                + settings.getOrDefault("database.user", "database.user");
        String rotation = " After a password change, see docs/how-to/rotate-passwords.md.";
        if (error.contains("authentication failed")) {
            return Finding.error(
                    setting,
                    object,
                    login + ": " + error,
                    "Correct database.user or database.password, or the secret that it refers to." + rotation);
        }
        if (HiddenLoginError.is(setting, error)) {
            return Finding.error(
                    setting,
                    object,
                    login + ", and only its log has the cause",
                    HiddenLoginError.advice(Pipeline.of(settings), database) + rotation);
        }
        if (setting.equals("database.hostname") && error.contains("FATAL:")) {
            return Finding.error(
                    setting,
                    object,
                    login + ": " + error,
                    "The server was reached, and refused the connection. Check the role, pg_hba.conf, and the database that the message names.");
        }
        return Finding.error(setting, object, problem, "Correct " + setting + ".");
    }

    private static Set<String> passedOn(Map<String, String> settings, ConfigCheck check) {
        Set<String> prefixes = new HashSet<>(PASSED_ON);
        if (Pipeline.of(settings).readsBinlog()) {
            // Debezium passes these to its schema history and the JDBC driver.
            prefixes.addAll(List.of("schema.history.internal", "database."));
        }
        PREFIX_LISTS.stream()
                .flatMap(list -> Arrays.stream(settings.getOrDefault(list, "").split(",", -1)))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .forEach(name -> prefixes.add(name + "."));
        // Older workers, and converters such as Avro's, do not declare a converter's settings.
        Stream.of("key.converter.", "value.converter.", "header.converter.")
                .filter(prefix -> check.knownKeys().stream()
                        .noneMatch(key -> key.startsWith(prefix) && !key.endsWith("plugin.version")))
                .forEach(prefixes::add);
        // Accept schemas.enable, which is often set even for converters that ignore it.
        prefixes.addAll(List.of("key.converter.schemas.enable", "value.converter.schemas.enable"));
        // The settings of a missing class are unknown.
        check.problems().keySet().stream()
                .flatMap(setting -> setting.endsWith(TYPE)
                        ? Stream.of(setting.substring(0, setting.length() - TYPE.length()))
                        : setting.endsWith("converter") ? Stream.of(setting) : Stream.empty())
                .forEach(name -> prefixes.add(name + "."));
        return prefixes;
    }
}
