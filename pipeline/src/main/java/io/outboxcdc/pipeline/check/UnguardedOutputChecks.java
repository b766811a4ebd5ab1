package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Under Debezium's connector class, dead letters pass later transforms and the converters like any record, and a rejection fails the task. */
final class UnguardedOutputChecks {

    private static final Pattern HARMLESS =
            Pattern.compile("RegexRouter|TimestampRouter|InsertHeader|OutboxRouter|EventRouter");
    private static final Pattern HARMFUL = Pattern.compile(
            "Filter|ValueToKey|HeaderToValue|DropHeaders|(ExtractField|Flatten|HeaderFrom|HoistField|InsertField|MaskField|ReplaceField|TimestampConverter)\\$Value");

    private UnguardedOutputChecks() {}

    static void run(Pipeline pipeline, Facts facts, Findings out) {
        if (!isUnguarded(pipeline)) {
            return;
        }
        String key = "value.converter";
        String converter = ConverterChecks.name(pipeline, "value");
        if (ConverterChecks.rejectsText(pipeline, "value") || ConverterChecks.writesCloudEvents(pipeline)) {
            out.errorIf(
                    isNew(pipeline, facts, key),
                    key,
                    converter + " cannot write the row of a dead letter",
                    fix(pipeline) + ".");
        }
        for (String part : List.of("key.converter", key)) {
            if (pipeline.settings().under(part + ".").raw().keySet().stream()
                    .anyMatch(option -> option.endsWith("registry.url"))) {
                out.warn(part, "one event that the schema registry rejects stops the task", fix(pipeline) + ".");
            }
        }
        List<String> aliases = pipeline.settings().list("transforms");
        for (Router router : pipeline.routers()) {
            router.deadLetterTopic()
                    .ifPresent(topic -> aliases.subList(aliases.indexOf(router.alias()) + 1, aliases.size())
                            .forEach(alias -> transform(pipeline, facts, alias, topic, out)));
        }
    }

    private static void transform(Pipeline pipeline, Facts facts, String alias, String letterTopic, Findings out) {
        String key = "transforms." + alias + ".type";
        ConnectorSettings options = pipeline.settings().under("transforms." + alias + ".");
        String type = options.plugin("type");
        boolean keepsHeaders = type.equals("DropHeaders")
                && options.list("headers").stream().noneMatch(name -> name.matches("id|outbox\\..*"));
        if (HARMLESS.matcher(type).matches() || keepsHeaders) {
            return;
        }
        Optional<Boolean> applies = appliesToLetters(pipeline, options, letterTopic);
        if (applies.orElse(true)) {
            out.errorIf(
                    applies.isPresent() && HARMFUL.matcher(type).matches() && isNew(pipeline, facts, key),
                    key,
                    "transform " + alias
                            + " follows the router, and can change or drop a dead letter, or stop the task on it",
                    fix(pipeline) + ", or exclude the dead-letter topic with a predicate.");
        } else if (!type.equals("Filter")) {
            out.info(key, "one event that transform " + alias + " rejects stops the task", fix(pipeline) + ".");
        }
    }

    /** Whether the transform applies to dead letters; empty if its predicate cannot be evaluated. */
    private static Optional<Boolean> appliesToLetters(Pipeline pipeline, ConnectorSettings transform, String topic) {
        if (transform.text("predicate").isEmpty()) {
            return Optional.of(true);
        }
        ConnectorSettings predicate = pipeline.settings()
                .under("predicates." + transform.text("predicate").get() + ".");
        try {
            Optional<Boolean> matches = switch (predicate.plugin("type")) {
                case "TopicNameMatches" -> predicate.resolved("pattern", "").map(topic::matches);
                case "HasHeaderKey" -> predicate.resolved("name", "").map(name -> name.matches("id|outbox\\..*"));
                case "RecordIsTombstone" -> Optional.of(false);
                default -> Optional.empty();
            };
            return matches.map(match -> match != transform.flag("negate", false));
        } catch (PatternSyntaxException reportedByTheWorker) {
            return Optional.empty();
        }
    }

    private static String fix(Pipeline pipeline) {
        return pipeline.readsBinlog()
                ? "Use OutboxConverter and make the router the last transform"
                : "Set connector.class=io.outboxcdc.router.OutboxConnector";
    }

    private static boolean isUnguarded(Pipeline pipeline) {
        return !pipeline.usesOutboxConnector()
                && pipeline.routers().stream()
                        .anyMatch(router -> router.deadLetterTopic().isPresent());
    }

    /** Whether the setting is not deployed yet. A connector that already runs with it must stay deployable. */
    private static boolean isNew(Pipeline pipeline, Facts facts, String key) {
        return !facts.isDeployedWith(deployed -> isUnguarded(deployed) && !deployed.differsFrom(pipeline, key));
    }
}
