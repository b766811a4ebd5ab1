package io.outboxcdc.delivery.topic;

import io.outboxcdc.pipeline.model.Destination;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.sql.internal.task.RouterDefaults;
import org.apache.kafka.clients.consumer.ConsumerRecord;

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
        return new EventTopics(Pattern.compile(SHIPPED_EVENTS), Set.of(RouterDefaults.DEAD_LETTER_TOPIC), Origin.GIVEN);
    }

    public static EventTopics of(Pipeline pipeline) {
        Set<String> deadLetters = new TreeSet<>(pipeline.deadLetterTopics());
        List<String> patterns = pipeline.routers().stream()
                .filter(router -> !routesUnmatchedTypes(router))
                .flatMap(router -> router.eventTopics().stream())
                .map(EventTopics::readable)
                .toList();
        return patterns.size() == pipeline.routers().size() && !pipeline.chain().renames()
                ? new EventTopics(Pattern.compile(String.join("|", patterns)), deadLetters, Origin.ROUTER)
                : new EventTopics(NOT_INTERNAL, deadLetters, Origin.ANY);
    }

    /** By the stock router's rules, an aggregate type that the regex rejects is its own topic name. */
    private static boolean routesUnmatchedTypes(Router router) {
        return router.isStockCompatible()
                && router.options().text("route.topic.regex").isPresent();
    }

    /** The names that a routed topic can have after the transforms that follow the routers; see {@link Destination#topics()}. */
    public static Set<String> renamed(Pipeline pipeline, String topic) {
        return pipeline.routers().stream()
                .flatMap(router -> pipeline.chain().routed(router, topic).topics().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The same dead-letter topics with exactly these event topics. */
    public EventTopics only(Set<String> names) {
        String any = names.stream().map(Destination::regex).collect(Collectors.joining("|"));
        return new EventTopics(Pattern.compile(any), deadLetters, Origin.GIVEN);
    }

    /** If the router's pattern matches one of these topics, marks it as too wide, so that only the rows' own topics are read. */
    public EventTopics avoiding(Set<String> offline) {
        return origin == Origin.ROUTER && offline.stream().anyMatch(this::contains)
                ? new EventTopics(events, deadLetters, Origin.ANY)
                : this;
    }

    /** Adds the existing topics that a dead-letter name with {@code *} stands for. */
    public EventTopics expanded(Set<String> existing) {
        Set<String> all = new TreeSet<>(deadLetters);
        existing.stream()
                .filter(topic -> Destination.matches(deadLetters, topic))
                .forEach(all::add);
        return new EventTopics(events, all, origin);
    }

    public boolean contains(String topic) {
        return Destination.matches(deadLetters, topic) || events.matcher(topic).matches();
    }

    /**
     * Whether a record is a dead letter. A transform can put a dead letter into any topic. Events cannot have its header, because
     * the prefix is reserved.
     */
    public boolean isDeadLetter(ConsumerRecord<?, ?> record) {
        return deadLetters.contains(record.topic()) || record.headers().lastHeader(HeaderText.ERROR_REASON) != null;
    }

    /** The topics for a message, with {@code *} for any text. */
    @Override
    public String toString() {
        if (events.pattern().equals(NOT_INTERNAL.pattern())) {
            return "any topic";
        }
        return Stream.concat(eventNames(), deadLetters.stream().sorted())
                .filter(name -> !name.isEmpty())
                .distinct()
                .collect(Collectors.joining(" and "));
    }

    /** A user's own expression stays as it was typed, unless it is only a list of names. */
    private Stream<String> eventNames() {
        List<String> names = Stream.of(events.pattern().split("\\|", -1))
                .map(part -> part.replaceAll("(?<!\\\\)\\.[*+]", "*").replace("\\.", "."))
                .toList();
        String regex = names.stream().map(Destination::regex).collect(Collectors.joining("|"));
        return regex.equals(events.pattern().replace(".+", ".*")) ? names.stream() : Stream.of(events.pattern());
    }

    /** The pattern without its {@code \Q...\E} quoting, which is hard to read in messages. */
    private static String readable(Pattern pattern) {
        return Pattern.compile("\\\\Q(.*?)\\\\E")
                .matcher(pattern.pattern())
                .replaceAll(quoted -> Matcher.quoteReplacement(Destination.regex(quoted.group(1))));
    }
}
