package io.outboxcdc.router.internal.connector.routers;

import io.outboxcdc.router.internal.connector.ConnectorSettings;
import io.outboxcdc.router.internal.smt.config.Choice;
import io.outboxcdc.router.internal.smt.config.RouterOption;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the router that holds in a connector's configuration, and the settings under which holding would be unsafe.
 *
 * @param canDropAny whether the task can drop a postponed record that bypasses the router
 */
public record HoldOptions(ConnectorSettings settings, boolean canDropAny) {

    private static final String HOLD = Choice.OnInvalidEvent.HOLD.text();

    public HoldOptions(Map<String, String> config) {
        this(ConnectorSettings.of(config), true);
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
        return settings.routers().stream()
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
        if (!settings.keyword(prefix + RouterOption.MESSAGE_PREFIX.key).isEmpty()) {
            needs.add("events in a table, which can be redriven and recovered; remove " + prefix
                    + RouterOption.MESSAGE_PREFIX.key);
        }
        if (settings.keyword("heartbeat.interval.ms").matches("0*")) {
            needs.add("heartbeat.interval.ms above 0, so that the slot advances past held events");
        }
        if (settings.toleratesErrors()) {
            needs.add("errors.tolerance=none, so that Connect skips no record");
        }
        if (settings.keyword("transaction.boundary").matches("interval|connector")) {
            needs.add("transaction.boundary=poll");
        }
        if (settings.keyword("snapshot.mode").equals("initial_only")) {
            needs.add("a snapshot.mode that streams");
        }
        return needs;
    }

    /** Which of a poll's records reach the only router, unchanged. Empty if the task cannot tell. */
    public Optional<Predicate<SourceRecord>> routerInput() {
        return startsWithOnlyRouter() ? predicate(settings.routers().get(0)) : Optional.empty();
    }

    /** Evaluates a transform's predicate as Connect does, if that is possible. */
    private Optional<Predicate<SourceRecord>> predicate(String prefix) {
        if (settings.text(prefix + "predicate").isEmpty()) {
            return Optional.of(record -> true);
        }
        String own = "predicates." + settings.text(prefix + "predicate") + ".";
        if (!canDropAny || !settings.text(own + "type").matches("(org\\.apache\\.kafka\\..*)?TopicNameMatches")) {
            return Optional.empty();
        }
        boolean negated = settings.keyword(prefix + "negate").equals("true");
        Map<String, Boolean> byTopic = new HashMap<>();
        return Optional.of(record -> byTopic.computeIfAbsent(
                record.topic(), topic -> negated != (topic != null && topic.matches(settings.text(own + "pattern")))));
    }

    private boolean startsWithOnlyRouter() {
        return settings.routers().equals(settings.transforms().subList(0, 1));
    }

    /** The settings of the router that holds if it has the tables. Fails if there are {@link #problems}. */
    public Optional<Settings> router() {
        if (!problems().isEmpty()) {
            throw new ConnectException(String.join(" ", problems()));
        }
        return routerWith(HOLD)
                .or(() -> routerWith("").filter(prefix -> needs(prefix).isEmpty()))
                .map(settings::router);
    }

    /** The embedded engine applies transforms on other threads, where the task cannot hold their records. */
    public void rejectInEmbeddedEngine() {
        if (option().isPresent()) {
            throw new ConnectException(
                    TaskCode.HOLD_UNSUPPORTED.message(
                            "on.invalid.event=hold needs Kafka Connect. In Debezium Server or the embedded engine, use dead-letter or fail."));
        }
    }

    private Optional<String> routerWith(String onInvalidEvent) {
        return settings.routers().stream()
                .filter(prefix ->
                        settings.keyword(prefix + RouterOption.ON_INVALID.key).equals(onInvalidEvent))
                .findFirst();
    }
}
