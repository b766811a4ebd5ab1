package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * Stores a checkpoint in the metadata of a committed Kafka offset, where it survives a failover of the database. An operator's offset
 * reset replaces the metadata, and so is never mistaken for a loss.
 */
record CheckpointMetadata(Inbox inbox) {

    private static final String RANGE =
            " (\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}) (\\d{1,18}) (\\d{1,18})";
    private static final Pattern BODY = Pattern.compile("(\\d{1,18})" + RANGE + "(?:" + RANGE + ")?");

    OffsetAndMetadata write(TopicPartition partition, OffsetAndMetadata offset, Checkpoint checkpoint) {
        String body = checkpoint.lowest() + text(checkpoint.current()) + text(checkpoint.previous());
        return new OffsetAndMetadata(offset.offset(), offset.leaderEpoch(), prefix(partition, offset) + body);
    }

    Optional<Checkpoint> read(TopicPartition partition, OffsetAndMetadata offset) {
        String prefix = prefix(partition, offset);
        if (!offset.metadata().startsWith(prefix)) {
            return Optional.empty();
        }
        Matcher body = BODY.matcher(offset.metadata().substring(prefix.length()));
        return body.matches()
                ? Optional.of(new Checkpoint(
                        range(body, 2), body.group(5) == null ? null : range(body, 5), Long.parseLong(body.group(1))))
                : Optional.empty();
    }

    /** A prefix that invalidates the metadata if the group gets another inbox, or if a tool copies it to another offset or topic. */
    private String prefix(TopicPartition partition, OffsetAndMetadata offset) {
        CRC32 owner = new CRC32();
        owner.update(String.join(
                        "\0", inbox.table().sql(), inbox.consumer(), partition.topic() + "-" + partition.partition())
                .getBytes(StandardCharsets.UTF_8));
        return "inbox/1 " + Long.toHexString(owner.getValue()) + " " + offset.offset() + " ";
    }

    private static String text(@Nullable OffsetRange range) {
        return range == null ? "" : " " + range.id() + " " + range.first() + " " + range.next();
    }

    private static OffsetRange range(Matcher body, int group) {
        return new OffsetRange(
                UUID.fromString(body.group(group)),
                Long.parseLong(body.group(group + 1)),
                Long.parseLong(body.group(group + 2)));
    }
}
