package io.outboxcdc.sql.internal.task;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tells apart the failures that share a {@link TaskCode}, or have none, where a tool must treat them differently. The token
 * {@code [reason=NAME]} has a line of its own, so that the first line stays the whole message for those who read only that.
 *
 * <p>A plugin of another release can print no reason, or an unknown one. A tool must then make the choice that is safe for all.
 */
public enum TaskReason {
    SLOT_MISMATCH("The slot does not continue where delivery ended."),
    STATE_MISMATCH("The held events or the recovery list in the database do not match the stored offset."),
    KAFKA_LOST("Kafka lacks records that it had acknowledged."),
    OTHER_KAFKA_CLUSTER("The slot's events were delivered to another Kafka cluster."),
    PUBLICATION_MISSING("The publication does not exist.");

    /** Ignores what a later release adds after the name. */
    private static final Pattern TOKEN = Pattern.compile("\\[reason=(\\w+)( .*)?]");

    private final String meaning;

    TaskReason(String meaning) {
        this.meaning = meaning;
    }

    /** The reason that a line of a message is the token of; empty also for the reason of a newer plugin. */
    public static Optional<TaskReason> of(String line) {
        var token = TOKEN.matcher(line.strip());
        return token.matches()
                ? Stream.of(values())
                        .filter(reason -> reason.name().equals(token.group(1)))
                        .findFirst()
                : Optional.empty();
    }

    /** Appends the token to a complete message. */
    public String addTo(String message) {
        return message + "\n[reason=" + this + "]";
    }

    public String meaning() {
        return meaning;
    }
}
