package io.outboxcdc.router.internal.smt.validate;

import io.outboxcdc.router.internal.smt.config.Check;
import io.outboxcdc.router.internal.smt.config.Placement;
import io.outboxcdc.router.internal.smt.config.RouterOption;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.model.HeaderNames;
import io.outboxcdc.router.internal.smt.model.TopicName;
import io.outboxcdc.router.internal.smt.route.CloudEvents;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.router.internal.smt.topic.Topics;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Rejects options that conflict with each other. It is a recommender because that is the only hook in Connect's
 * validation that receives all values. Connect reports a {@link ConfigException} as an error of the option.
 */
record OptionConflict(Check check, Function<Map<String, Object>, Optional<String>> problem)
        implements ConfigDef.Recommender {

    private static final Map<RouterOption, Function<Map<String, Object>, Optional<String>>> ALL = Map.of(
            RouterOption.TOPIC_REPLACEMENT, OptionConflict::inReplacement,
            RouterOption.ALLOW_LIST, OptionConflict::inAllowList,
            RouterOption.DEAD_LETTER_TOPIC, OptionConflict::inDeadLetterTopic,
            RouterOption.EVENT_TYPE_HEADER, OptionConflict::inEventTypeHeader,
            RouterOption.PLACEMENTS, OptionConflict::inPlacements);

    static ConfigDef.@Nullable Recommender recommenderOf(RouterOption option) {
        return ALL.containsKey(option) ? new OptionConflict(option.kind.check(), ALL.get(option)) : null;
    }

    @Override
    public List<Object> validValues(String option, Map<String, Object> values) {
        Object value = values.get(option);
        // Also called with values that the option's validator has already rejected.
        if (value != null && check.accepts(value)) {
            problem.apply(values).ifPresent(found -> {
                throw new ConfigException(option, value, found);
            });
        }
        return List.of();
    }

    @Override
    public boolean visible(String option, Map<String, Object> values) {
        return true;
    }

    private static Optional<String> inReplacement(Map<String, Object> values) {
        Optional<Pattern> regex = regexOf(values);
        if (regex.isEmpty()) {
            return Optional.empty();
        }
        String replacement = text(values, RouterOption.TOPIC_REPLACEMENT);
        String fixedPart;
        try {
            // A leading empty alternative matches with every group unset, which leaves the fixed text.
            fixedPart = Pattern.compile("|" + regex.get().pattern()).matcher("").replaceFirst(replacement);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            return Optional.of("accepted: a topic name with references to groups of " + RouterOption.TOPIC_REGEX.key
                    + ", which is " + regex.get().pattern() + " (" + e.getMessage() + ")");
        }
        boolean refersToGroup = Topics.GROUP_REFERENCE.matcher(replacement).find();
        boolean legal = fixedPart.length() <= TopicName.MAX_LENGTH
                && fixedPart.chars().allMatch(TopicName::isLegal)
                && (refersToGroup || TopicName.isLegal(fixedPart));
        return legal ? Optional.empty() : Optional.of("accepted: a replacement that produces " + TopicName.RULE);
    }

    private static Optional<String> inAllowList(Map<String, Object> values) {
        Optional<Topics> topics = topics(values);
        if (topics.isPresent()) {
            for (String type : allowed(values)) {
                if (topics.get().use(type) instanceof Topics.Refused refused) {
                    return Optional.of("aggregate type '" + type + "' cannot be routed: " + refused.why());
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<String> inDeadLetterTopic(Map<String, Object> values) {
        String deadLetters = text(values, RouterOption.DEAD_LETTER_TOPIC);
        Optional<String> type = topics(values)
                .flatMap(topics -> typeOf(deadLetters, values)
                        .filter(candidate -> topics.topicOf(candidate).equals(Optional.of(deadLetters))));
        return type.map(
                found -> "events of aggregate type '" + found + "' would be routed to it; accepted: a topic that "
                        + RouterOption.TOPIC_REPLACEMENT.key + " cannot produce, such as dead-letter.outbox");
    }

    /** The aggregate type that would be routed to this topic, if the replacement has at most one group. */
    private static Optional<String> typeOf(String topic, Map<String, Object> values) {
        String replacement = text(values, RouterOption.TOPIC_REPLACEMENT);
        Matcher reference = Topics.GROUP_REFERENCE.matcher(replacement);
        if (!reference.find()) {
            return Optional.of("any").filter(any -> replacement.equals(topic));
        }
        String before = replacement.substring(0, reference.start());
        String after = replacement.substring(reference.end());
        // If the replacement is only a group reference, some aggregate type maps to every topic. A conflict can then be
        // detected only in the allow list, or when a row is routed.
        boolean alone = before.isEmpty() && after.isEmpty();
        boolean fits =
                topic.length() > before.length() + after.length() && topic.startsWith(before) && topic.endsWith(after);
        // Nobody has an aggregate type of that name, so a default topic may fit a short route, such as outbox.TYPE.
        if (alone || reference.find() || !fits || topic.endsWith(".dead-letter")) {
            return Optional.empty();
        }
        String type = topic.substring(before.length(), topic.length() - after.length());
        Set<String> allowed = allowed(values);
        return Optional.of(type).filter(found -> allowed.isEmpty() || allowed.contains(found));
    }

    private static Optional<String> inEventTypeHeader(Map<String, Object> values) {
        return reserved(text(values, RouterOption.EVENT_TYPE_HEADER), values);
    }

    private static Optional<String> reserved(String header, Map<String, Object> values) {
        return Boolean.TRUE.equals(values.get(RouterOption.CLOUDEVENTS.key)) && CloudEvents.isReserved(header)
                ? Optional.of("header '" + header + "' belongs to " + RouterOption.CLOUDEVENTS.key
                        + "; accepted: a name that is not content-type and does not begin with " + CloudEvents.PREFIX)
                : Optional.empty();
    }

    private static Optional<String> inPlacements(Map<String, Object> values) {
        Object placements = values.get(RouterOption.PLACEMENTS.key);
        if (placements == null) {
            return Optional.empty();
        }
        Set<String> headers = new HashSet<>();
        Set<String> fields = new HashSet<>();
        Object typeHeader = values.get(RouterOption.EVENT_TYPE_HEADER.key);
        if (typeHeader != null) {
            headers.add((String) typeHeader);
        }
        for (Placement placement :
                Check.entries(placements).stream().map(Placement::parse).toList()) {
            if (placement.isHeader()
                    && placement.name().equalsIgnoreCase(HeaderNames.ID)
                    && !placement.column().equals(text(values, RouterOption.EVENT_ID))) {
                return Optional.of("the header id identifies the event; accepted: another name, or "
                        + RouterOption.EVENT_ID.key + "=" + placement.column());
            }
            if (placement.isHeader() && !headers.add(placement.name())) {
                return Optional.of("header '" + placement.name() + "' is named twice, here or in "
                        + RouterOption.EVENT_TYPE_HEADER.key + "; accepted: each header once");
            }
            Optional<String> reserved = placement.isHeader() ? reserved(placement.name(), values) : Optional.empty();
            if (reserved.isPresent()) {
                return reserved;
            }
            if (placement.target() == Placement.Target.ENVELOPE && !fields.add(placement.name())) {
                return Optional.of(
                        "field '" + placement.name() + "' of the envelope is named twice; accepted: each field once");
            }
        }
        return Optional.empty();
    }

    private static Optional<Topics> topics(Map<String, Object> values) {
        if (inReplacement(values).isPresent()) {
            return Optional.empty();
        }
        return regexOf(values)
                .map(regex -> new Topics(
                        new Settings.Routing(regex, text(values, RouterOption.TOPIC_REPLACEMENT)),
                        text(values, RouterOption.DEAD_LETTER_TOPIC),
                        TopicCatalog.UNKNOWN));
    }

    private static Optional<Pattern> regexOf(Map<String, Object> values) {
        try {
            return Optional.ofNullable(values.get(RouterOption.TOPIC_REGEX.key))
                    .map(regex -> Pattern.compile((String) regex));
        } catch (PatternSyntaxException e) {
            return Optional.empty();
        }
    }

    private static Set<String> allowed(Map<String, Object> values) {
        Object allowed = values.get(RouterOption.ALLOW_LIST.key);
        return allowed == null ? Set.of() : Set.copyOf(Check.entries(allowed));
    }

    private static String text(Map<String, Object> values, RouterOption option) {
        Object value = values.get(option.key);
        return value == null ? "" : (String) value;
    }
}
