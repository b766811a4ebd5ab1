package io.outboxcdc.router.internal.smt.topic;

import io.outboxcdc.router.internal.smt.config.RouterOption;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.model.BoundedCache;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.router.internal.smt.model.TopicName;

import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Maps aggregate types to topics. Results are cached, because there are few types. Thread-safe. */
public final class Topics {

    /** A longer aggregate type is never cached, and by default not matched either, because that could be slow. */
    private static final int LONGEST_TYPE = 1_000;

    private static final int TYPES_KEPT = 1_000;

    /** A reference to a group, as {@link Matcher#appendReplacement} reads it. */
    public static final Pattern GROUP_REFERENCE = Pattern.compile("(?<!\\\\)\\$(\\{\\w+}|\\d)");

    /** The result of routing an aggregate type. */
    public sealed interface Route {}

    /**
     * An accepted topic.
     *
     * @param inUse whether an event was sent there, so that no topic of a colliding name can be made
     */
    public record To(String topic, boolean inUse) implements Route {}

    public record Refused(DeadLetterReason reason, String why) implements Route {}

    private final Settings.Routing routing;
    private final String deadLetterTopic;
    private final BoundedCache<String, Route> known = new BoundedCache<>(TYPES_KEPT);
    // Allocated once, because every event uses it.
    private final Function<String, Route> resolve = this::resolve;
    private final TopicAdmission admission;

    /** @param deadLetterTopic the one topic that no event may go to */
    public Topics(Settings.Routing routing, String deadLetterTopic, TopicCatalog catalog) {
        this.routing = routing;
        this.deadLetterTopic = deadLetterTopic;
        this.admission = new TopicAdmission(routing.replacement(), deadLetterTopic, routing.maxTopics(), catalog);
    }

    /** The topic that an event of this type would go to. It does not reserve the name, so a colliding topic can still take it. */
    public Route of(String aggregateType) {
        boolean tooLong = aggregateType.length() > LONGEST_TYPE;
        if (tooLong && !routing.anyType()) {
            return new Refused(
                    DeadLetterReason.TOPIC_ILLEGAL,
                    "the aggregate type has " + aggregateType.length() + " characters, too many for a topic");
        }
        Route route = tooLong ? resolve(aggregateType) : known.get(aggregateType, resolve);
        // Not cached: the operator may create or delete a topic at any time.
        return route instanceof To to && !to.inUse()
                ? admission.refusal(to.topic()).map(Route.class::cast).orElse(to)
                : route;
    }

    private Route resolve(String aggregateType) {
        if (!routing.anyType() && aggregateType.isBlank()) {
            return new Refused(DeadLetterReason.TYPE_MISSING, "the aggregate type is blank");
        }
        if (!routing.anyType() && TopicName.isDots(aggregateType)) {
            return new Refused(DeadLetterReason.TOPIC_ILLEGAL, "the aggregate type is '.' or '..'");
        }
        if (!routing.allowedTypes().isEmpty() && !routing.allowedTypes().contains(aggregateType)) {
            return new Refused(
                    DeadLetterReason.TYPE_NOT_ALLOWED, "the aggregate type is not in " + RouterOption.ALLOW_LIST.key);
        }
        Optional<String> matched = topicOf(aggregateType);
        if (matched.isEmpty() && !routing.anyType()) {
            return new Refused(
                    DeadLetterReason.TYPE_NOT_MATCHED,
                    "the aggregate type does not match " + RouterOption.TOPIC_REGEX.key);
        }
        String topic = matched.orElse(aggregateType);
        if (!TopicName.isLegal(topic)) {
            return new Refused(
                    DeadLetterReason.TOPIC_ILLEGAL, "the aggregate type does not produce a legal topic name");
        }
        if (topic.equals(deadLetterTopic)) {
            return new Refused(DeadLetterReason.TOPIC_RESERVED, "the event's topic is the dead-letter topic");
        }
        return new To(topic, false);
    }

    /**
     * Routes an event that will be sent, and reserves its topic's name. A dead letter reserves none, so that a typo cannot
     * block the correct name.
     */
    public Route use(String aggregateType) {
        Route route = of(aggregateType);
        if (!(route instanceof To to) || to.inUse()) {
            return route;
        }
        Optional<Refused> refused = admission.reserve(to.topic());
        if (refused.isPresent()) {
            return refused.get();
        }
        Route used = new To(to.topic(), true);
        if (aggregateType.length() <= LONGEST_TYPE) {
            known.put(aggregateType, used);
        }
        return used;
    }

    /** As Kafka's RegexRouter does it, but empty where the type does not match. */
    public Optional<String> topicOf(String aggregateType) {
        Matcher matcher = routing.regex().matcher(aggregateType);
        return matcher.matches() ? Optional.of(matcher.replaceFirst(routing.replacement())) : Optional.empty();
    }

    public int remembered() {
        return known.size();
    }
}
