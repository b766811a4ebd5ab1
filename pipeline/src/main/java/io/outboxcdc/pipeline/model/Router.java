package io.outboxcdc.pipeline.model;

import io.outboxcdc.sql.internal.task.RouterDefaults;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One outbox router in a connector's chain of transforms.
 *
 * @param stock whether it is Debezium's {@code EventRouter} rather than {@code OutboxRouter}
 * @param options its options, without the {@code transforms.<alias>.} prefix
 */
public record Router(String alias, boolean stock, ConnectorSettings options) {

    /** The column mapping of the shipped configuration, for when the real one is unknown. */
    public static final Router SHIPPED = new Router(
            "outbox",
            false,
            new ConnectorSettings(Map.of("event.type.header", "eventType", "table.field.event.headers", "headers")));

    public static final String PLACEMENTS = "table.fields.additional.placement";
    private static final String REPLACEMENT = "route.topic.replacement";
    private static final Pattern GROUP_REFERENCE = Pattern.compile("\\$\\{[^}]*}|\\$\\d+");

    /**
     * An additional column.
     *
     * @param target {@code header}, {@code envelope} or {@code partition}
     */
    public record Placement(String column, String target, String name) {}

    /** The connector setting for one of the router's options. */
    public String setting(String option) {
        return "transforms." + alias + "." + option;
    }

    /** The column names that the router tries, in order; empty when there is none or a config provider supplies it. */
    public List<String> candidates(ColumnRole role) {
        if (options.isReference(role.option()) || (stock && role == ColumnRole.HEADERS)) {
            return List.of();
        }
        return options.text(role.option()).map(List::of).orElseGet(() -> role.defaults(stock));
    }

    /** The column that the router picks from those it receives. Names are case-sensitive. */
    public Optional<String> column(ColumnRole role, Collection<String> columns) {
        return candidates(role).stream().filter(columns::contains).findFirst();
    }

    /** Whether the task fails when the column is missing. */
    public boolean requires(ColumnRole role) {
        return !candidates(role).isEmpty()
                && switch (role) {
                    case EVENT_TYPE ->
                        !stock
                                && (options.text("event.type.header").isPresent()
                                        || options.flag("cloudevents.headers", false));
                    case SCHEMA_VERSION -> places("envelope");
                    default -> true;
                };
    }

    public List<Placement> placements() {
        return options.list(PLACEMENTS).stream()
                .map(entry -> entry.split("\\s*:\\s*", -1))
                .filter(parts -> parts.length > 1 && !options.isReference(PLACEMENTS))
                .map(parts ->
                        new Placement(parts[0], parts[1].toLowerCase(Locale.ROOT), parts[parts.length > 2 ? 2 : 0]))
                .toList();
    }

    public List<Placement> requiredPlacements() {
        return options.keyword("table.field.additional.missing", "error").equals("error") ? placements() : List.of();
    }

    /** The candidate names of each required column. */
    public List<List<String>> requiredColumns() {
        return Stream.concat(
                        Stream.of(ColumnRole.values()).filter(this::requires).map(this::candidates),
                        requiredPlacements().stream().map(placement -> List.of(placement.column())))
                .toList();
    }

    /** Whether the file asks for holds, so that a task that cannot hold does not start. */
    public boolean requiresHolds() {
        return !stock && options.keyword("on.invalid.event", "").equals("hold");
    }

    boolean allowsHolds() {
        return !stock && !options.keyword("on.invalid.event", "").matches("dead-letter|fail");
    }

    public boolean dropsSnapshot() {
        return !stock && options.keyword("snapshot.events", "route").equals("drop");
    }

    public boolean places(String target) {
        return placements().stream().anyMatch(placement -> placement.target().equals(target));
    }

    public boolean expandsPayload() {
        return options.flag("table.expand.json.payload", false);
    }

    /** The prefix of the logical decoding messages that it routes as events. */
    public Optional<String> messagePrefix() {
        return stock ? Optional.empty() : options.resolved("message.prefix", "").filter(prefix -> !prefix.isEmpty());
    }

    /** Empty when an invalid row fails the task instead. */
    public Optional<String> deadLetterTopic() {
        return stock || options.keyword("on.invalid.event", "").equals("fail")
                ? Optional.empty()
                : options.resolved("dead.letter.topic", RouterDefaults.DEAD_LETTER_TOPIC);
    }

    /** The size above which an event becomes a dead letter. The stock router has no limit. */
    public Optional<Long> maxRecordBytes() {
        long byDefault = isStockCompatible() ? RouterDefaults.STOCK_MAX_RECORD_BYTES : RouterDefaults.MAX_RECORD_BYTES;
        return stock || options.isReference("max.record.bytes")
                ? Optional.empty()
                : Optional.of(options.number("max.record.bytes").orElse(byDefault));
    }

    /** Whether it publishes every row that Debezium's router does. */
    public boolean isStockCompatible() {
        return stock || options.flag("stock.compatible", false);
    }

    /** The topic for an aggregate type; empty when the router rejects the type or its options cannot be evaluated. */
    public Optional<String> topicOf(String aggregateType) {
        if (!allowedTypes().isEmpty() && !allowedTypes().contains(aggregateType)) {
            return Optional.empty();
        }
        try {
            Matcher type = Pattern.compile(options.text("route.topic.regex").orElse(RouterDefaults.TOPIC_REGEX))
                    .matcher(aggregateType);
            if (type.matches()) {
                return Optional.of(type.replaceFirst(replacement()));
            }
            return isStockCompatible() ? Optional.of(aggregateType) : Optional.empty();
        } catch (IllegalArgumentException | IndexOutOfBoundsException invalidOption) {
            return Optional.empty();
        }
    }

    /** Matches the event topics; empty when any topic could be one, as with a bare {@code ${routedByValue}}. */
    public Optional<Pattern> eventTopics() {
        if (options.isReference(REPLACEMENT)) {
            return Optional.empty();
        }
        if (!allowedTypes().isEmpty()) {
            return Optional.of(joined(allowedTopics(), "|"));
        }
        List<String> literals = List.of(GROUP_REFERENCE.split(replacement().replace("\\", ""), -1));
        return literals.stream().allMatch(String::isEmpty)
                ? Optional.empty()
                : Optional.of(joined(literals.stream(), ".*"));
    }

    Stream<String> allowedTopics() {
        return allowedTypes().stream().flatMap(type -> topicOf(type).stream());
    }

    private static Pattern joined(Stream<String> literals, String separator) {
        return Pattern.compile(literals.map(Pattern::quote).collect(Collectors.joining(separator)));
    }

    private List<String> allowedTypes() {
        String option = "route.topic.allow.list";
        return stock || options.isReference(option) ? List.of() : options.list(option);
    }

    private String replacement() {
        return options.text(REPLACEMENT).orElse(RouterDefaults.TOPIC_REPLACEMENT);
    }
}
