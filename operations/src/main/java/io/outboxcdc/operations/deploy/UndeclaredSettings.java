package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.connect.ConfigCheck;
import io.outboxcdc.pipeline.connect.offset.Cadence;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.service.Excerpt;
import io.outboxcdc.service.NearestName;
import io.outboxcdc.sql.internal.task.RecoveryOption;
import io.outboxcdc.sql.internal.task.UnsafeSetting;
import org.apache.commons.text.similarity.LevenshteinDistance;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.postgresql.PGProperty;

import java.util.Arrays;
import java.util.Comparator;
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

    /**
     * The settings under one prefix, all of which go to a converter, transform, predicate or client.
     *
     * @param plugin the class that receives them, as the configuration names it; empty for a client
     * @param declared the names that it declares, without the prefix
     */
    record SettingGroup(String prefix, String plugin, List<String> declared) {

        private static final String DRIVER = "database.";
        private static final String PRODUCER = "producer.override.";
        private static final List<String> FIXED = List.of(
                "key.converter.",
                "value.converter.",
                "header.converter.",
                DRIVER,
                PRODUCER,
                "consumer.override.",
                "admin.override.");

        /** A name that differs more can be a setting of its own, such as one that a converter passes to its delegate. */
        private static final LevenshteinDistance TYPING_ERROR = new LevenshteinDistance(2);

        /** Empty for a setting of the connector itself, or of a transform that is not listed. */
        static Optional<SettingGroup> of(String name, Map<String, String> settings, ConfigCheck check) {
            Stream<String> aliases = check.knownKeys().stream()
                    .filter(key -> key.matches("(transforms|predicates)\\..+\\.type"))
                    .map(key -> key.substring(0, key.length() - "type".length()));
            return Stream.concat(FIXED.stream(), aliases)
                    .filter(name::startsWith)
                    // An option's name can end in ".type" too.
                    .min(Comparator.comparingInt(String::length))
                    .map(prefix -> new SettingGroup(
                            prefix,
                            new ConnectorSettings(settings)
                                    .text(classSetting(prefix))
                                    .orElse(""),
                            declared(prefix, check.knownKeys())));
        }

        boolean isRouter() {
            return plugin.matches("(.*\\.)?OutboxRouter");
        }

        /** Whether the plugin is ours, Debezium's or Kafka's, none of which reads a name that is so near to a declared one. */
        boolean hasKnownPlugin() {
            return plugin.matches("(io\\.outboxcdc|io\\.debezium|org\\.apache\\.kafka)\\..*|Outbox\\w*");
        }

        /** Whether any undeclared name deserves a warning. Converters and Kafka's clients routinely pass settings on. */
        boolean usuallyDeclaresAll() {
            return hasKnownPlugin() && !prefix.endsWith(".converter.");
        }

        /** The declared setting from which this one differs by a typing error. */
        Optional<String> misspeltAs(String name) {
            return nearest(name).filter(nearest -> TYPING_ERROR.apply(name, nearest) > 0);
        }

        /** Compares without the prefix, which would make any two names look alike. */
        Optional<String> nearest(String name) {
            return NearestName.of(name.substring(prefix.length()), declared).map(prefix::concat);
        }

        private static String classSetting(String prefix) {
            if (prefix.equals(DRIVER)) {
                return "connector.class";
            }
            return prefix.endsWith(".converter.") ? prefix.substring(0, prefix.length() - 1) : prefix + "type";
        }

        private static List<String> declared(String prefix, Set<String> known) {
            Stream<String> ofClient = switch (prefix) {
                case DRIVER -> Arrays.stream(PGProperty.values()).map(PGProperty::getName);
                case PRODUCER -> ProducerConfig.configNames().stream();
                default -> Stream.empty();
            };
            return Stream.concat(
                            ofClient,
                            known.stream()
                                    .filter(key -> key.startsWith(prefix))
                                    .map(key -> key.substring(prefix.length())))
                    .toList();
        }
    }
}
