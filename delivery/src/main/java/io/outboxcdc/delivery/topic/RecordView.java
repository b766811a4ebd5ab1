package io.outboxcdc.delivery.topic;

import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** Where a record is, and its headers, for text and JSON output. */
public record RecordView(String topic, int partition, long offset, String timestamp, Map<String, String> headers) {
    public static RecordView of(ConsumerRecord<?, ?> record) {
        Map<String, String> headers = new LinkedHashMap<>();
        record.headers()
                .forEach(header -> headers.put(
                        header.key(),
                        HeaderText.of(record.headers(), header.key()).orElse("")));
        return new RecordView(
                record.topic(),
                record.partition(),
                record.offset(),
                Instant.ofEpochMilli(record.timestamp()).toString(),
                headers);
    }
}
