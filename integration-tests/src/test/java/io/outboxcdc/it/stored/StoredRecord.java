package io.outboxcdc.it.stored;

import io.outboxcdc.it.fixture.Topics;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

import java.util.List;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A Kafka record whose key, value and headers are text. Each header is {@code name=value}. */
public record StoredRecord(
        String topic, int partition, long offset, long timestamp, String key, String value, List<String> headers) {

    public static StoredRecord of(ConsumerRecord<byte[], byte[]> record) {
        return new StoredRecord(
                record.topic(),
                record.partition(),
                record.offset(),
                record.timestamp(),
                new String(record.key(), UTF_8),
                new String(record.value(), UTF_8),
                Topics.headers(record));
    }

    /** A consumed record that has only an id and a key. */
    public static ConsumerRecord<byte[], byte[]> withId(String topic, String id) {
        return withId(topic, id, id);
    }

    public static ConsumerRecord<byte[], byte[]> withId(String topic, String id, String key) {
        ConsumerRecord<byte[], byte[]> record = new ConsumerRecord<>(topic, 0, 0, key.getBytes(UTF_8), new byte[0]);
        record.headers().add("id", id.getBytes(UTF_8));
        return record;
    }

    public String id() {
        return headers.stream()
                .filter(header -> header.startsWith("id="))
                .findFirst()
                .orElseThrow()
                .substring("id=".length());
    }

    public ProducerRecord<String, String> toProduce() {
        ProducerRecord<String, String> record = new ProducerRecord<>(topic, partition, timestamp, key, value);
        for (String header : headers) {
            String[] parts = header.split("=", 2);
            record.headers().add(parts[0], parts[1].getBytes(UTF_8));
        }
        return record;
    }
}
