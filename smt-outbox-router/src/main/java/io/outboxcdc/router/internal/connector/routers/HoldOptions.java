package io.outboxcdc.router.internal.connector.routers;

import io.debezium.config.Configuration;
import io.outboxcdc.router.internal.smt.config.Choice;
import io.outboxcdc.router.internal.smt.config.RouterOption;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.router.internal.smt.validate.SettingsReader;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the router that holds in a connector's configuration, and the settings under which holding would be unsafe.
 *
 * @param canDropAny whether the task can drop a postponed record that bypasses the router
 */
public record HoldOptions(Map<String, String> config, boolean canDropAny) {

    private static final String HOLD = Choice.OnInvalidEvent.HOLD.text();

    public HoldOptions(Map<String, String> config) {
        this(config, true);
    }

    /** The option that asks for holding, with its transform's prefix; empty if at most the default does. */
    public Optional<String> option() {
        return routerWith(HOLD).map(prefix -> prefix + RouterOption.ON_INVALID.key);
    }

    /** The option that a router leaves unset, with its transform's prefix. */
    public Optional<String> unsetOption() {
        return routerWith("").map(prefix -> prefix + RouterOption.ON_INVALID.key);
    }

    /** Why the configuration is refused. The default refuses none. */
    public List<String> problems() {
        return option().isPresent() ? problemsIfChosen() : List.of();
    }

    /** The {@link #problems} that {@code on.invalid.event=hold} would have. */
    public List<String> problemsIfChosen() {
        return routers().stream()
                .limit(1)
                .flatMap(prefix -> needs(prefix).stream())
                .map(need -> TaskCode.HOLD_UNSUPPORTED.message("on.invalid.event=hold needs " + need + "."))
                .toList();
    }

    /** What keeps the default from holding. Each completes the words "It needs ...". */
    public List<String> needsOfDefault() {
        return routerWith("").map(this::needs).orElse(List.of());
    }

    private List<String> needs(String prefix) {
        List<String> needs = new ArrayList<>();
        // The router must come first: the task reads keys from untransformed records, and relies on the router to drop
        // any record that is held.
        if (!startsWithOnlyRouter()) {
            needs.add("one router, as the first of transforms");
        }
        if (predicate(prefix).isEmpty()) {
            needs.add("no predicate but TopicNameMatches, with the delivery guard; remove " + prefix
                    + "predicate, and select tables with " + prefix + RouterOption.TABLES.key);
        }
        if (!value(prefix + RouterOption.MESSAGE_PREFIX.key).isEmpty()) {
            needs.add("events in a table, which can be redriven and recovered; remove " + prefix
                    + RouterOption.MESSAGE_PREFIX.key);
        }
        if (value("heartbeat.interval.ms").matches("0*")) {
            needs.add("heartbeat.interval.ms above 0, so that the slot advances past held events");
        }
        if (toleratesErrors()) {
            needs.add("errors.tolerance=none, so that Connect skips no record");
        }
        if (value("transaction.boundary").matches("interval|connector")) {
            needs.add("transaction.boundary=poll");
        }
        if (value("snapshot.mode").equals("initial_only")) {
            needs.add("a snapshot.mode that streams");
        }
        return needs;
    }

    /** Which of a poll's records reach the only router, unchanged. Empty if the task cannot tell. */
    public Optional<Predicate<SourceRecord>> routerInput() {
        return startsWithOnlyRouter() ? predicate(routers().get(0)) : Optional.empty();
    }

    /** Evaluates a transform's predicate as Connect does, if that is possible. */
    private Optional<Predicate<SourceRecord>> predicate(String prefix) {
        if (text(prefix + "predicate").isEmpty()) {
            return Optional.of(record -> true);
        }
        String own = "predicates." + text(prefix + "predicate") + ".";
        if (!canDropAny || !text(own + "type").matches("(org\\.apache\\.kafka\\..*)?TopicNameMatches")) {
            return Optional.empty();
        }
        boolean negated = value(prefix + "negate").equals("true");
        Map<String, Boolean> byTopic = new HashMap<>();
        return Optional.of(record -> byTopic.computeIfAbsent(
                record.topic(), topic -> negated != (topic != null && topic.matches(text(own + "pattern")))));
    }

    private boolean startsWithOnlyRouter() {
        return routers().equals(transforms().subList(0, 1));
    }

    /** The settings of the router that holds if it has the tables. Fails if there are {@link #problems}. */
    public Optional<Settings> router() {
        if (!problems().isEmpty()) {
            throw new ConnectException(String.join(" ", problems()));
        }
        return routerWith(HOLD)
                .or(() -> routerWith("").filter(prefix -> needs(prefix).isEmpty()))
                .map(this::settings);
    }

    /** The embedded engine applies transforms on other threads, where the task cannot hold their records. */
    public void rejectInEmbeddedEngine() {
        if (option().isPresent()) {
            throw new ConnectException(
                    TaskCode.HOLD_UNSUPPORTED.message(
                            "on.invalid.event=hold needs Kafka Connect. In Debezium Server or the embedded engine, use dead-letter or fail."));
        }
    }

    public boolean hasOtherBroker() {
        return routers().stream().anyMatch(prefix -> settings(prefix).broker() != Choice.Broker.KAFKA);
    }

    public boolean toleratesErrors() {
        return value("errors.tolerance").equals("all");
    }

    /** Whether a start without an offset reads the existing rows. */
    public boolean takesSnapshot() {
        return !value("snapshot.mode").matches("no_data|never");
    }

    public boolean hasRouter() {
        return !routers().isEmpty();
    }

    /** Whether no later transform can rename a record's topic. */
    public boolean endsWithRouter() {
        List<String> transforms = transforms();
        return routers().equals(List.of(transforms.get(transforms.size() - 1)));
    }

    /** The routers' dead-letter topics, before any later transform. */
    public Set<String> letterTopics() {
        return routers().stream()
                .map(prefix -> settings(prefix).deadLetterTopic())
                .collect(Collectors.toSet());
    }

    /** The size above which some router's dead letter omits columns. */
    public int letterLimit(TopicCatalog topics) {
        return routers().stream()
                .map(this::settings)
                .filter(router -> router.onInvalidEvent() != Choice.OnInvalidEvent.FAIL)
                .mapToInt(router -> Math.min(
                        router.maxRecordBytes(),
                        topics.limits(router.deadLetterTopic()).maxRecordBytes()))
                .min()
                .orElse(Integer.MAX_VALUE);
    }

    private Settings settings(String prefix) {
        return SettingsReader.read(
                Configuration.from(config).subset(prefix, true).asMap());
    }

    private Optional<String> routerWith(String onInvalidEvent) {
        return routers().stream()
                .filter(prefix -> value(prefix + RouterOption.ON_INVALID.key).equals(onInvalidEvent))
                .findFirst();
    }

    private List<String> routers() {
        return transforms().stream()
                .filter(prefix -> value(prefix + "type").matches("(io\\.outboxcdc\\.router\\.)?outboxrouter"))
                .toList();
    }

    private List<String> transforms() {
        return Arrays.stream(Objects.toString(config.get("transforms"), "").split(",", -1))
                .map(alias -> "transforms." + alias.strip() + ".")
                .toList();
    }

    private String value(String key) {
        return text(key).toLowerCase(Locale.ROOT);
    }

    private String text(String key) {
        return Objects.toString(config.get(key), "").strip();
    }
}
