package io.outboxcdc.pipeline.model;

import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** What one transform does to a record's topic, as far as its settings tell. */
record Transform(String alias, ConnectorSettings connector) {

    /** What a predicate can know of a record besides its topic. */
    enum Input {
        CHANGE,
        EVENT,
        DEAD_LETTER,
        HEARTBEAT
    }

    /**
     * Transforms of Kafka and Debezium that neither rename nor drop inserts. Routers count too, because they pass unrelated
     * records through. Users declare further transforms with {@code outbox.neutral}.
     */
    private static final Set<String> NEUTRAL = Set.of(
            "Cast",
            "ExtractField",
            "Flatten",
            "HeaderFrom",
            "HoistField",
            "InsertField",
            "InsertHeader",
            "MaskField",
            "ReplaceField",
            "SetSchemaMetadata",
            "TimestampConverter",
            "ValueToKey",
            "ActivateTracingSpan",
            "DecodeLogicalDecodingMessageContent",
            "ExtractChangedRecordState",
            "ExtractNewRecordState",
            "HeaderToValue",
            "PartitionRouting",
            "SchemaChangeEventFilter",
            "TimezoneConverter",
            "OpenLineage",
            "EventRouter",
            "OutboxRouter");

    private static final Set<Boolean> EITHER = Set.of(true, false);

    Destination apply(Destination before, Input input) {
        Destination after = before.to(Set.of());
        for (String topic : before.topics()) {
            for (boolean applies : applies(topic, input)) {
                after = after.or(applies ? transform(topic, input) : Destination.of(topic));
            }
        }
        return after;
    }

    boolean decodesMessages() {
        return options().plugin("type").equals("DecodeLogicalDecodingMessageContent");
    }

    /** Whether it throws on a heartbeat, which has no timestamp, and one field each in its key and value. Empty for an unknown transform. */
    Optional<Boolean> rejectsHeartbeats() {
        String type = options().plugin("type");
        String kind = type.replaceFirst("\\$(Key|Value)$", "");
        String onlyField = type.endsWith("$Key") ? "serverName" : "ts_ms";
        return switch (kind) {
            case "HeaderFrom", "ValueToKey" ->
                Optional.of(!options().list("fields").stream().allMatch(onlyField::equals));
            case "ExtractField" ->
                Optional.of(!options().text("field").orElse("").equals(onlyField));
            case "TimestampConverter" -> Optional.of(options().text("field").isEmpty());
            case "Cast" -> options().resolved("spec", "").map(spec -> !spec.contains(":"));
            case "TimestampRouter" -> Optional.of(true);
            case "DropHeaders", "Filter" -> Optional.of(false);
            default -> NEUTRAL.contains(kind) || renames() ? Optional.of(false) : Optional.empty();
        };
    }

    /** Whether it can give a heartbeat the fields that a later transform needs. */
    boolean reshapes() {
        return options().plugin("type").matches("(Insert|Hoist|Replace|Extract)Field.*|HeaderToValue|ValueToKey");
    }

    boolean renames() {
        return options().plugin("type").matches("(Regex|Timestamp|ByLogicalTable|ToLogicalTopic)Router");
    }

    /** The possible results of its predicate. */
    Set<Boolean> applies(String topic, Input input) {
        return options()
                .text("predicate")
                .map(name -> test(connector.under("predicates." + name + "."), topic, input)
                        .map(result -> Set.of(result != options().flag("negate", false)))
                        .orElse(EITHER))
                .orElse(Set.of(true));
    }

    private Optional<Boolean> test(ConnectorSettings predicate, String topic, Input input) {
        try {
            return switch (predicate.plugin("type")) {
                case "TopicNameMatches" ->
                    predicate
                            .resolved("pattern", "")
                            .map(topic::matches)
                            .filter(matches -> matches || !topic.contains("*"));
                case "RecordIsTombstone" ->
                    Optional.of(false).filter(never -> input != Input.EVENT || !routesTombstones());
                case "HasHeaderKey" -> predicate.resolved("name", "").flatMap(name -> hasHeader(name, input));
                default -> Optional.empty();
            };
        } catch (PatternSyntaxException invalid) {
            return Optional.empty();
        }
    }

    private boolean routesTombstones() {
        return connector.raw().keySet().stream()
                .anyMatch(key -> (key.matches(".*\\.(route\\.tombstone\\.on\\.empty\\.payload|stock\\.compatible)")
                                && connector.flag(key, true))
                        || (key.endsWith(".on.null.payload")
                                && !connector.keyword(key, "invalid").equals("invalid")));
    }

    /**
     * Whether the record has this header; empty if that is unknown. Rows and other transforms can add headers, and a dead letter
     * may lack its id.
     */
    private Optional<Boolean> hasHeader(String name, Input input) {
        if (name.equals("outbox.error.reason") || name.equals("outbox.error.message")) {
            return Optional.of(input == Input.DEAD_LETTER);
        }
        boolean added = name.startsWith("__debezium")
                || connector.raw().keySet().stream()
                        .anyMatch(key -> key.matches("transforms\\.[^.]+\\.headers?")
                                && connector.list(key).contains(name));
        return added
                ? Optional.empty()
                : switch (input) {
                    case EVENT -> name.equals("id") ? Optional.of(true) : Optional.empty();
                    case DEAD_LETTER ->
                        name.equals("id") || name.startsWith("outbox.") ? Optional.empty() : Optional.of(false);
                    case HEARTBEAT -> Optional.of(false);
                    case CHANGE -> Optional.empty();
                };
    }

    private Destination transform(String topic, Input input) {
        String type = options().plugin("type").replaceFirst("\\$(Key|Value)$", "");
        if (NEUTRAL.contains(type) || options().flag("outbox.neutral", false)) {
            return Destination.of(topic);
        }
        return switch (type) {
            case "RegexRouter" -> rename(topic, "regex", "replacement");
            case "ByLogicalTableRouter", "ToLogicalTopicRouter" -> rename(topic, "topic.regex", "topic.replacement");
            case "TimestampRouter" ->
                options()
                        .resolved("topic.format", "${topic}-${timestamp}")
                        .map(format ->
                                Destination.of(format.replace("${topic}", topic).replace("${timestamp}", "*")))
                        .orElse(opaque(topic));
            case "DropHeaders" ->
                new Destination(
                        Set.of(topic),
                        Optional.empty(),
                        Optional.empty(),
                        options().list("headers").contains("id") ? Optional.of(alias) : Optional.empty());
            default -> type.contains("Filter") ? filter(topic, input) : opaque(topic);
        };
    }

    /**
     * Applies a filter. Kafka's filter drops whatever it is applied to, and others look at the content. OutboxConnector exempts
     * dead letters.
     */
    private Destination filter(String topic, Input input) {
        if (input == Input.DEAD_LETTER && Pipeline.of(connector.raw()).usesOutboxConnector()) {
            return Destination.of(topic);
        }
        boolean always = Set.of("Filter", "org.apache.kafka.connect.transforms.Filter")
                .contains(options().text("type").orElse(""));
        return new Destination(
                always ? Set.of() : Set.of(topic), Optional.of(alias), Optional.empty(), Optional.empty());
    }

    private Destination rename(String topic, String regex, String replacement) {
        if (options().isReference(regex) || options().isReference(replacement)) {
            return opaque(topic);
        }
        try {
            Matcher match = Pattern.compile(options().text(regex).orElse("")).matcher(topic);
            if (match.matches()) {
                return Destination.of(
                        match.replaceFirst(options().text(replacement).orElse("")));
            }
            return topic.contains("*") ? opaque(topic) : Destination.of(topic);
        } catch (IllegalArgumentException | IndexOutOfBoundsException invalid) {
            return opaque(topic);
        }
    }

    /** It counts as a filter only if the user states that with {@code outbox.neutral=false}. */
    private Destination opaque(String topic) {
        Optional<String> filter =
                Optional.of(alias).filter(declared -> !options().flag("outbox.neutral", true));
        return new Destination(Set.of(topic), filter, Optional.of(alias), Optional.empty());
    }

    private ConnectorSettings options() {
        return connector.under("transforms." + alias + ".");
    }
}
