package io.outboxcdc.router.internal.smt.validate;

import io.outboxcdc.router.internal.smt.config.Check;
import io.outboxcdc.router.internal.smt.config.Choice;
import io.outboxcdc.router.internal.smt.config.Placement;
import io.outboxcdc.router.internal.smt.config.RouterOption;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.sql.internal.task.RouterDefaults;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Width;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Parses the options of one transform into {@link Settings}, or reports all their errors together. */
public final class SettingsReader {

    /** Options that Connect handles for every transform. */
    private static final Set<String> CONNECT_OPTIONS = Set.of("type", "predicate", "negate", "plugin.version");

    private static final Map<String, RouterOption> RENAMED =
            Map.of("table.fields.additional.error.on.missing", RouterOption.MISSING_PLACED);

    private final Set<String> given;
    private final Map<String, @Nullable Object> values;

    private SettingsReader(Set<String> given, Map<String, @Nullable Object> values) {
        this.given = given;
        this.values = values;
    }

    /** Creates the definition of all options. */
    public static ConfigDef configDef() {
        ConfigDef definition = new ConfigDef();
        for (RouterOption option : RouterOption.values()) {
            definition.define(
                    option.key,
                    option.kind.type(),
                    option.kind.defaultValue(),
                    option.kind.check(),
                    option.importance,
                    option.doc,
                    option.group.title,
                    definition.configKeys().size(),
                    option.kind.isShort() ? Width.SHORT : Width.LONG,
                    option.title,
                    List.of(),
                    OptionConflict.recommenderOf(option));
        }
        return definition;
    }

    /**
     * Validates and parses the options.
     *
     * @throws ConfigException if any option is unknown or has a value that is not accepted; its message
     *                         holds every problem
     */
    public static Settings read(Map<String, ?> options) {
        Map<String, String> texts = new TreeMap<>();
        options.forEach((name, value) -> {
            if (value != null) {
                texts.put(name, value.toString());
            }
        });

        List<String> problems = new ArrayList<>();
        texts.keySet().forEach(name -> unknown(name).ifPresent(problems::add));
        Map<String, @Nullable Object> values = new HashMap<>();
        for (ConfigValue value : configDef().validate(texts)) {
            values.put(value.name(), value.value());
            problems.addAll(value.errorMessages());
        }
        if (!problems.isEmpty()) {
            throw new ConfigException("OutboxRouter cannot start, " + problems.size()
                    + (problems.size() == 1 ? " option is" : " options are") + " wrong:\n- "
                    + String.join("\n- ", problems));
        }
        return new SettingsReader(texts.keySet(), values).settings();
    }

    /**
     * The error message for an unknown option; empty if the name is known. It omits the option's value, which may be a misplaced
     * secret.
     */
    private static Optional<String> unknown(String name) {
        List<String> known =
                Arrays.stream(RouterOption.values()).map(option -> option.key).toList();
        if (known.contains(name) || CONNECT_OPTIONS.contains(name)) {
            return Optional.empty();
        }
        Optional<String> suggestion =
                Optional.ofNullable(RENAMED.get(name)).map(option -> option.key).or(() -> NearestName.of(name, known));
        return Optional.of("Unknown configuration %.200s: there is no such option; ".formatted(name)
                + suggestion
                        .map(nearest -> "did you mean " + nearest + "?")
                        .orElseGet(() -> "there are " + String.join(", ", known)));
    }

    private Settings settings() {
        Optional<String> typeHeader = text(RouterOption.EVENT_TYPE_HEADER);
        boolean cloudEvents = (Boolean) value(RouterOption.CLOUDEVENTS);
        return new Settings(
                text(RouterOption.TABLES).map(Check::expressions).orElse(List.of()).stream()
                        .map(table -> Pattern.compile(table, Pattern.CASE_INSENSITIVE))
                        .toList(),
                columns(typeHeader.isPresent() || cloudEvents),
                new Settings.Routing(
                        Pattern.compile(required(RouterOption.TOPIC_REGEX)),
                        required(RouterOption.TOPIC_REPLACEMENT),
                        Set.copyOf(entries(RouterOption.ALLOW_LIST)),
                        values.get(RouterOption.MAX_TOPICS.key) instanceof Integer max
                                ? OptionalInt.of(max)
                                : OptionalInt.empty(),
                        stockCompatible()),
                typeHeader,
                Choice.parse(Choice.OnInvalidEvent.class, required(RouterOption.ON_INVALID)),
                !given.contains(RouterOption.ON_INVALID.key),
                Choice.parse(Choice.OnIncomplete.class, required(RouterOption.ON_INCOMPLETE)),
                (Boolean) value(RouterOption.UNMASKED),
                (Integer) value(RouterOption.MAX_HELD),
                required(RouterOption.DEAD_LETTER_TOPIC),
                stockCompatible() && !given.contains(RouterOption.MAX_BYTES.key)
                        ? RouterDefaults.STOCK_MAX_RECORD_BYTES
                        : (Integer) value(RouterOption.MAX_BYTES),
                values.get(RouterOption.TOPIC_PARTITIONS.key) instanceof Integer partitions
                        ? partitions - 1
                        : Integer.MAX_VALUE,
                Choice.parse(Choice.SnapshotEvents.class, required(RouterOption.SNAPSHOT_EVENTS)),
                Choice.parse(Choice.OnUpdate.class, required(RouterOption.ON_UPDATE)),
                (Boolean) value(RouterOption.TOMBSTONES),
                onNullPayload(),
                stockCompatible(),
                expansion(),
                cloudEvents,
                text(RouterOption.CLOUDEVENTS_SOURCE),
                text(RouterOption.CLOUDEVENTS_CONTENT_TYPE),
                text(RouterOption.MESSAGE_PREFIX),
                Choice.parse(Choice.SpanFormat.class, required(RouterOption.SPAN_FORMAT)),
                Choice.parse(Choice.Broker.class, required(RouterOption.BROKER)));
    }

    private boolean stockCompatible() {
        return (Boolean) value(RouterOption.STOCK_COMPATIBLE);
    }

    private Choice.OnNullPayload onNullPayload() {
        return stockCompatible() && !given.contains(RouterOption.ON_NULL_PAYLOAD.key)
                ? Choice.OnNullPayload.PUBLISH
                : Choice.parse(Choice.OnNullPayload.class, required(RouterOption.ON_NULL_PAYLOAD));
    }

    private Optional<Settings.Expansion> expansion() {
        if (!(Boolean) value(RouterOption.EXPAND_JSON)) {
            return Optional.empty();
        }
        Optional<String> unset = stockCompatible() ? Optional.of("ignore") : Optional.empty();
        Optional<Choice.NullMembers> nulls = text(RouterOption.NULL_MEMBERS)
                .or(() -> unset)
                .map(word -> Choice.parse(Choice.NullMembers.class, word));
        Optional<Choice.EmptyArrays> emptyArrays = text(RouterOption.EMPTY_ARRAYS)
                .or(() -> unset)
                .map(word -> Choice.parse(Choice.EmptyArrays.class, word));
        return Optional.of(new Settings.Expansion(
                nulls.isPresent(),
                nulls.equals(Optional.of(Choice.NullMembers.IGNORE)),
                emptyArrays.equals(Optional.of(Choice.EmptyArrays.IGNORE)),
                required(RouterOption.NAME_ADJUSTMENT)));
    }

    private Settings.Columns columns(boolean withEventType) {
        return new Settings.Columns(
                required(RouterOption.EVENT_ID),
                spellings(RouterOption.EVENT_KEY, RouterDefaults.KEY_FALLBACK),
                spellings(RouterOption.ROUTE_BY, RouterDefaults.AGGREGATE_TYPE_FALLBACK),
                required(RouterOption.PAYLOAD),
                withEventType ? spellings(RouterOption.EVENT_TYPE, RouterDefaults.EVENT_TYPE_FALLBACK) : List.of(),
                text(RouterOption.HEADERS),
                text(RouterOption.TIMESTAMP),
                text(RouterOption.SCHEMA_VERSION),
                required(RouterOption.SPAN_CONTEXT),
                entries(RouterOption.PLACEMENTS).stream()
                        .map(Placement::parse)
                        .filter(placement -> !placement.repeatsIdHeader())
                        .toList(),
                Choice.parse(Choice.OnMissingColumn.class, required(RouterOption.MISSING_PLACED))
                        == Choice.OnMissingColumn.IGNORE);
    }

    /** The configured column, or else the stock router's default and the name in the supplied outbox table. */
    private List<String> spellings(RouterOption option, String alternative) {
        String column = required(option);
        return given.contains(option.key) ? List.of(column) : List.of(column, alternative);
    }

    private List<String> entries(RouterOption option) {
        Object value = values.get(option.key);
        return value == null ? List.of() : Check.entries(value);
    }

    private Optional<String> text(RouterOption option) {
        return Optional.ofNullable((String) values.get(option.key));
    }

    private String required(RouterOption option) {
        return (String) value(option);
    }

    private Object value(RouterOption option) {
        Object value = values.get(option.key);
        if (value == null) {
            throw new IllegalStateException("Option " + option.key + " has no value, although it has a default");
        }
        return value;
    }
}
