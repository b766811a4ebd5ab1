package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.connect.ConfigCheck;
import io.outboxcdc.pipeline.connect.offset.Cadence;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.service.Excerpt;
import io.outboxcdc.service.NearestName;
import io.outboxcdc.sql.internal.task.RecoveryOption;
import io.outboxcdc.sql.internal.task.UnsafeSetting;
import org.postgresql.PGProperty;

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

/**
 * Looks for misspellings among the settings that a validation does not declare. Plugins and clients may read such settings, so
 * only one of {@code OutboxRouter} is certain to be wrong, and no other finding advises a removal.
 */
record UndeclaredSettings(Map<String, String> settings, ConfigCheck check) {

    /** Prefixes of settings that no plugin declares, because Connect or Debezium passes them on or matches them by pattern. */
    private static final List<String> PASSED_ON = List.of(
            "topic.creation.",
            "config.providers",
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

    /** A setting that may be a mistake, and the name that was probably meant. */
    private record Suspect(String name, boolean blocks, Optional<String> meant) {}

    /** A setting that the connector already runs with blocks a change only if the router would refuse it. */
    List<Problem> findings(Set<String> deployed) {
        return suspects().stream()
                .map(suspect -> finding(suspect, deployed.contains(suspect.name())))
                .toList();
    }

    /** The intended name of each misspelt setting that blocks a deployment. */
    Map<String, String> corrections(Set<String> accepted) {
        Map<String, String> corrections = new TreeMap<>();
        suspects().stream()
                .filter(suspect -> suspect.blocks() && !accepted.contains(suspect.name()))
                .forEach(suspect -> suspect.meant().ifPresent(meant -> corrections.put(suspect.name(), meant)));
        return corrections;
    }

    /** Corrects misspelt names, except the accepted ones, so that further checks see the intended value instead of the default. */
    Map<String, String> withCorrectedNames(Set<String> accepted) {
        Map<String, String> meant = new TreeMap<>(settings);
        corrections(accepted).forEach((misspelt, name) -> meant.putIfAbsent(name, settings.get(misspelt)));
        return meant;
    }

    private Problem finding(Suspect suspect, boolean deployed) {
        String shown = Excerpt.of(suspect.name());
        String object = "setting " + shown;
        Optional<String> question = suspect.meant().map(meant -> "Did you mean " + meant + "?");
        if (SettingGroup.of(suspect.name(), settings, check)
                .filter(SettingGroup::isRouter)
                .isPresent()) {
            return Problem.error(
                    shown, object, "unknown " + object + ": OutboxRouter refuses it", question.orElse("Remove it."));
        }
        String problem = "unknown " + object + ": no plugin declares it";
        String advice = question.orElse("Check its name.") + " If a plugin reads it nevertheless, keep it";
        return suspect.blocks() && !deployed
                ? Problem.error(shown, object, problem, advice + ", and add --accept " + shown + ".")
                : Problem.warning(shown, object, problem, advice + ".");
    }

    private List<Suspect> suspects() {
        Set<String> passedOn = passedOn();
        return settings.keySet().stream()
                .filter(name -> !isKnown(name) && passedOn.stream().noneMatch(name::startsWith))
                .flatMap(name -> suspect(name).stream())
                .toList();
    }

    private Optional<Suspect> suspect(String name) {
        Optional<SettingGroup> group = SettingGroup.of(name, settings, check);
        if (group.isEmpty() || isHarmless(name)) {
            return Optional.of(new Suspect(name, !isHarmless(name), NearestName.of(name, check.knownKeys())));
        }
        if (group.get().isRouter()) {
            return Optional.of(new Suspect(name, true, group.get().nearest(name)));
        }
        Optional<String> meant = group.get().misspeltAs(name);
        if (meant.isPresent()) {
            return Optional.of(new Suspect(name, group.get().hasKnownPlugin(), meant));
        }
        return group.get().usuallyDeclaresAll() ? Optional.of(new Suspect(name, false, meant)) : Optional.empty();
    }

    private boolean isKnown(String name) {
        String database = "database.";
        return check.knownKeys().contains(name)
                || UNDECLARED.contains(name)
                // outboxctl reads these with any connector class.
                || name.equals(RecoveryOption.ROWS_KEPT)
                || name.equals(RecoveryOption.WRITERS_LOCK)
                || name.equals(RecoveryOption.ROWS_DELIVERED)
                || name.equals(UnsafeSetting.ACCEPTED)
                // The router's jar reads this one with any connector class.
                || name.equals("delivery.guard.required")
                || (name.startsWith(database) && PGProperty.forName(name.substring(database.length())) != null)
                || (name.equals(Cadence.FLUSH_SETTING)
                        && Cadence.declaredFlush(Pipeline.of(settings)).isPresent());
    }

    /** The shipped files have a flush mode that came in Debezium 3.4. Earlier versions always use that mode. */
    private boolean isHarmless(String setting) {
        return LEFTOVER.test(setting)
                || (setting.equals("lsn.flush.mode") && "connector".equals(settings.get(setting)));
    }

    private Set<String> passedOn() {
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
        // The settings of a missing class are unknown.
        check.problems().keySet().stream()
                .flatMap(setting -> setting.endsWith(TYPE)
                        ? Stream.of(setting.substring(0, setting.length() - TYPE.length()))
                        : setting.endsWith("converter") ? Stream.of(setting) : Stream.empty())
                .forEach(name -> prefixes.add(name + "."));
        return prefixes;
    }
}
