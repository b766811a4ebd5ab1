package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Converts Kafka records to inbox messages. */
record Records(Counters counters) {

    private static final String ID = "id";

    /** A PostgreSQL index entry is limited to 2,704 bytes, and also contains the consumer's name. */
    private static final int MAX_ID_BYTES = 1_000;

    List<InboxMessage> messages(Iterable<ConsumerRecord<byte[], byte[]>> records) {
        List<InboxMessage> messages = new ArrayList<>();
        records.forEach(record -> messages.add(message(record)));
        return messages;
    }

    private InboxMessage message(ConsumerRecord<byte[], byte[]> record) {
        List<InboxMessage.Header> headers = new ArrayList<>();
        for (Header header : record.headers()) {
            headers.add(new InboxMessage.Header(header.key(), header.value()));
        }
        return new InboxMessage(
                id(record),
                record.topic(),
                record.partition(),
                record.offset(),
                Instant.ofEpochMilli(record.timestamp()),
                record.key(),
                record.value(),
                headers);
    }

    /**
     * Without a usable {@code id} header, the id consists of topic, partition, offset and timestamp. That detects a
     * redelivery, but not a republished record. The timestamp is needed because a recreated topic restarts at offset 0.
     */
    private String id(ConsumerRecord<byte[], byte[]> record) {
        return Optional.ofNullable(record.headers().lastHeader(ID))
                .map(Header::value)
                .flatMap(Records::usable)
                .orElseGet(() -> {
                    counters.withoutId.increment();
                    return record.topic() + "-" + record.partition() + "@" + record.offset() + "/" + record.timestamp();
                });
    }

    private static Optional<String> usable(byte[] value) {
        if (value.length > MAX_ID_BYTES) {
            return Optional.empty();
        }
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(value))
                    .toString();
            return text.isBlank() || text.indexOf('\0') >= 0 ? Optional.empty() : Optional.of(text);
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }
}
