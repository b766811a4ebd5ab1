package io.outboxcdc.client.inbox;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A consumed Kafka record. The arrays are not copied, so do not modify them.
 *
 * @param id the deduplication key: the {@code id} header, or else topic, partition and offset. Unless it is a generated UUID,
 *     it identifies an event only together with its topic and key
 * @param time the record timestamp
 * @param key the aggregate id of an outbox event; messages with the same topic and key keep their order
 * @param value null for a tombstone
 * @param headers in record order; a name can occur more than once
 */
@SuppressWarnings("ArrayRecordComponent") // The arrays are never compared.
public record InboxMessage(
        String id,
        String topic,
        int partition,
        long offset,
        Instant time,
        byte @Nullable [] key,
        byte @Nullable [] value,
        List<Header> headers) {

    /**
     * A header of the record.
     *
     * @param value null where the producer wrote null
     */
    @SuppressWarnings("ArrayRecordComponent") // The arrays are never compared.
    public record Header(String name, byte @Nullable [] value) {}

    public InboxMessage {
        headers = List.copyOf(headers);
    }

    InboxMessage withId(String other) {
        return new InboxMessage(other, topic, partition, offset, time, key, value, headers);
    }

    /** The key as text; empty when there is none. */
    public Optional<String> keyText() {
        return text(key);
    }

    /** The value as text; empty for a tombstone. */
    public Optional<String> valueText() {
        return text(value);
    }

    /** The last header of that name, as text; empty when there is none. */
    public Optional<String> header(String name) {
        for (Header header : headers.reversed()) {
            if (header.name().equals(name)) {
                return text(header.value());
            }
        }
        return Optional.empty();
    }

    /** The {@code eventType} header, if present. */
    public Optional<String> eventType() {
        return header("eventType");
    }

    /** Topic, partition and offset, for logs and errors. */
    public String place() {
        return topic + "-" + partition + "@" + offset;
    }

    /**
     * The id of the queue within which this message keeps its order: a hash of topic and key. A message without a key
     * has a lane of its own. A hash collision only makes two keys wait for each other.
     */
    UUID lane() {
        byte[] name = topic.getBytes(StandardCharsets.UTF_8);
        byte[] rest = key == null ? id.getBytes(StandardCharsets.UTF_8) : key;
        byte kind = (byte) (key == null ? 1 : 0);
        return UUID.nameUUIDFromBytes(ByteBuffer.allocate(name.length + 1 + rest.length)
                .put(name)
                .put(kind)
                .put(rest)
                .array());
    }

    /** Omits key, value and headers, so it is safe to log. */
    @Override
    public String toString() {
        return "InboxMessage[id=" + id + ", place=" + place() + "]";
    }

    private static Optional<String> text(byte @Nullable [] bytes) {
        return bytes == null ? Optional.empty() : Optional.of(new String(bytes, StandardCharsets.UTF_8));
    }
}
