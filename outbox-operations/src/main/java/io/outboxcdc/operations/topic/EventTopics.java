package io.outboxcdc.operations.topic;

import io.outboxcdc.admin.model.ConnectorSettings;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.operations.OperationException;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The topics of a pipeline.
 *
 * @param events matches the whole name of each event topic
 */
public record EventTopics(Pattern events, Set<String> deadLetters, Origin origin) {
    public static final String SHIPPED_EVENTS = "outbox\\.event\\..+";
    public static final String SHIPPED_DEAD_LETTERS = "outbox.dead-letter";

    private static final Pattern NOT_INTERNAL = Pattern.compile("[^_].*");

    /** Where the pattern comes from. */
    public enum Origin {
        /** {@code --topics} or its default. */
        GIVEN,
        /** The router's topic replacement. */
        ROUTER,
        /** The configuration allows any topic name, so the pattern also matches unrelated topics. */
        ANY
    }

    public static EventTopics shipped() {
        return new EventTopics(Pattern.compile(SHIPPED_EVENTS), Set.of(SHIPPED_DEAD_LETTERS), Origin.GIVEN);
    }

    public static EventTopics of(Pipeline pipeline) {
        Set<String> deadLetters = new TreeSet<>();
        pipeline.deadLetterTopics().forEach(topic -> deadLetters.addAll(renamed(pipeline, topic)));
        List<String> patterns = pipeline.routers().stream()
                // The stock router uses an aggregate type that its regex rejects as the topic name.
                .filter(router -> !router.stock()
                        || router.options().text("route.topic.regex").isEmpty())
                .flatMap(router -> router.eventTopics().stream())
                .map(EventTopics::readable)
                .toList();
        return patterns.size() == pipeline.routers().size()
                        && regexRouters(pipeline).isEmpty()
                ? new EventTopics(Pattern.compile(String.join("|", patterns)), deadLetters, Origin.ROUTER)
                : new EventTopics(NOT_INTERNAL, deadLetters, Origin.ANY);
    }

    /** The names that a routed topic can have after the {@code RegexRouter} transforms that follow the router. */
    public static Set<String> renamed(Pipeline pipeline, String topic) {
        Set<String> names = Set.of(topic);
        for (ConnectorSettings transform : regexRouters(pipeline)) {
            Set<String> next = new TreeSet<>(transform.text("predicate").isPresent() ? names : Set.of());
            for (String name : names) {
                try {
                    Matcher match =
                            Pattern.compile(transform.text("regex").orElse("")).matcher(name);
                    next.add(
                            match.matches()
                                    ? match.replaceFirst(
                                            transform.text("replacement").orElse(""))
                                    : name);
                } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                    throw new OperationException(
                            "Cannot evaluate the connector's RegexRouter. Pass --topics and --dead-letter-topic.", e);
                }
            }
            names = next;
        }
        return names;
    }

    /** The same dead-letter topics with exactly these event topics. */
    public EventTopics only(Set<String> names) {
        String any = names.stream().map(EventTopics::escaped).collect(Collectors.joining("|"));
        return new EventTopics(Pattern.compile(any), deadLetters, Origin.GIVEN);
    }

    public boolean contains(String topic) {
        return deadLetters.contains(topic) || events.matcher(topic).matches();
    }

    @Override
    public String toString() {
        return Stream.concat(Stream.of(events.pattern()), deadLetters.stream())
                .filter(name -> !name.isEmpty())
                .distinct()
                .collect(Collectors.joining(" and "));
    }

    private static List<ConnectorSettings> regexRouters(Pipeline pipeline) {
        return pipeline.settings().list("transforms").stream()
                .dropWhile(alias -> pipeline.routers().stream()
                        .noneMatch(router -> router.alias().equals(alias)))
                .map(alias -> pipeline.settings().under("transforms." + alias + "."))
                .filter(transform -> transform.plugin("type").equals("RegexRouter"))
                .toList();
    }

    /** Patterns appear in messages, where quoted sections are hard to read. */
    private static String readable(Pattern pattern) {
        return Pattern.compile("\\\\Q(.*?)\\\\E")
                .matcher(pattern.pattern())
                .replaceAll(quoted -> Matcher.quoteReplacement(escaped(quoted.group(1))));
    }

    private static String escaped(String literal) {
        return literal.replaceAll("[^\\w-]", "\\\\$0");
    }
}
