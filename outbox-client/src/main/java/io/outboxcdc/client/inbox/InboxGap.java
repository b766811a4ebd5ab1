package io.outboxcdc.client.inbox;

import io.outboxcdc.sql.internal.task.ShellCommand;

/**
 * Offsets that Kafka deleted before a consumer read them. The partition waits until an operator resets its offset.
 *
 * @param group the Kafka consumer group
 * @param first the first missing offset
 * @param last the last offset that was missing when the gap was found
 */
public record InboxGap(String group, String topic, int partition, long first, long last) {

    /** Describes the gap and how to resolve it, in one line. */
    public String advice() {
        return ("INBOX_RECORDS_EXPIRED: Kafka deleted offsets %s to %s of %s-%s before group %s read them, so that partition waits."
                        + " Republish the events with outboxctl replay, unless you give them up. In either case, then accept the gap: stop the group's consumers and run:"
                        + " kafka-consumer-groups.sh --bootstrap-server SERVERS --group %6$s --topic %3$s:%4$s"
                        + " --reset-offsets --to-earliest --execute")
                .formatted(first, last, topic, partition, group, ShellCommand.quoted(group));
    }
}
