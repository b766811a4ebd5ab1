package io.outboxcdc.sql.internal.task;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The name under which {@code schema apply} installed an outbox, and the names and settings that follow from it. */
public record OutboxName(String name) {

    /** The connector's option. Without it, Debezium's defaults apply, since another slot or snapshot mode would skip events. */
    public static final String OPTION = "outbox.name";

    public static final String HOW_TO_SET =
            "Set " + OPTION + " to the --name of outboxctl schema apply, which is outbox by default.";

    private static final Pattern VALID = Pattern.compile("(?!pg(?:[_-]|$))[a-z][a-z0-9_-]{0,35}");

    public static Optional<OutboxName> in(Map<String, String> connector) {
        return Optional.of(Objects.toString(connector.get(OPTION), "").strip())
                .filter(name -> !name.isEmpty())
                .map(OutboxName::new);
    }

    /** Whether an {@code OutboxConnector} has neither this option nor the prefix and login that Debezium requires in its place. */
    public static boolean isForgottenIn(Map<String, String> connector) {
        return in(connector).isEmpty()
                && Stream.of("topic.prefix", "database.user").noneMatch(connector::containsKey);
    }

    /** Why the name cannot be part of role, slot and topic names. */
    public Optional<String> problem() {
        return VALID.matcher(name).matches()
                ? Optional.empty()
                : Optional.of(
                        "The pipeline name '" + name + "' is invalid. Use up to 36 lower-case letters,"
                                + " digits, hyphens and underscores, starting with a letter. PostgreSQL reserves the prefix pg_.");
    }

    /**
     * Prefixes a standard name with this one, unless that is {@code outbox}. The whole standard name is kept, as in
     * {@code billing_outbox_owner}, because a service often has a role such as {@code billing_owner} already.
     */
    public String prefixed(String standardName) {
        return name.equals("outbox") ? standardName : name.replace('-', '_') + "_" + standardName;
    }

    public String eventTopicPrefix() {
        return name + ".event.";
    }

    public String deadLetterTopic() {
        return name + ".dead-letter";
    }

    /** The defaults of the connector's own options. */
    public Map<String, String> connectorDefaults() {
        return new HashMap<>(Map.of(
                "database.user", prefixed("outbox_cdc"),
                "topic.prefix", name,
                "plugin.name", "pgoutput",
                "slot.name", prefixed("outbox"),
                "publication.name", prefixed("outbox"),
                "table.include.list", "public.outbox",
                "snapshot.mode", "no_data",
                "heartbeat.interval.ms", "1000",
                "extended.headers.enabled", "false"));
    }

    /** The defaults of each {@code OutboxRouter}, without its prefix. */
    public Map<String, String> routerDefaults() {
        return Map.of(
                "route.topic.replacement",
                eventTopicPrefix() + "${routedByValue}",
                "dead.letter.topic",
                deadLetterTopic());
    }
}
