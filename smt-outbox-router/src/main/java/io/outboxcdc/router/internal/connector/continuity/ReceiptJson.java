package io.outboxcdc.router.internal.connector.continuity;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.router.internal.connector.acks.TopicMarks;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.Receipt;

import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;

/** The stored form of a {@link Receipt}. */
record ReceiptJson(JsonNode json) {

    /** Debezium casts an offset's numbers to {@code Long}. */
    private static final ObjectMapper JSON = new ObjectMapper().enable(DeserializationFeature.USE_LONG_FOR_INTS);

    /** Who writes a receipt. {@code stream} tells a task from its successors. */
    record Author(String connector, String cluster, boolean exactlyOnce, String stream) {}

    static ReceiptJson of(Receipt receipt) {
        try {
            return new ReceiptJson(JSON.readTree(receipt.json()));
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String text(Author author, long position, Map<String, ?> offset, Map<String, TopicMarks> marks) {
        ObjectNode json = JSON.createObjectNode()
                .put("connector", author.connector)
                .put("cluster", author.cluster)
                .put("exactly_once", author.exactlyOnce)
                .put("stream", author.stream)
                .put("follows_tables", true) // 15_event_rules.sql moves the tables only under such a task
                .put("lsn", new Lsn(position).toString());
        json.set("offset", JSON.valueToTree(offset));
        ObjectNode topics = json.putObject("topics");
        marks.forEach((name, topic) -> topics.put(name, topic.text()));
        return json.toString();
    }

    /** A JSON object with the receipt's fields that record data loss in Kafka. */
    static String loss(String cluster, String loss, String shortfalls) {
        return JSON.createObjectNode()
                .put("loss", loss)
                .put("loss_cluster", cluster)
                .put("loss_shortfalls", shortfalls)
                .toString();
    }

    String stream() {
        return json.path("stream").asText();
    }

    /** The cluster that lacks events, which need not be the one that received them. */
    String lossCluster() {
        return json.path("loss_cluster").asText();
    }

    /** What a later task can check to disprove the loss; empty if nothing could. */
    String lossShortfalls() {
        return json.path("loss_shortfalls").asText();
    }

    /** The last offset of a task that stopped cleanly; otherwise empty. */
    Map<String, ?> offset() {
        return json.path("offset").isObject()
                ? JSON.convertValue(json.path("offset"), new TypeReference<Map<String, Object>>() {})
                : Map.of();
    }

    Map<String, TopicMarks> marks() {
        Map<String, TopicMarks> marks = new HashMap<>();
        JsonNode topics = json.path("topics");
        topics.fieldNames()
                .forEachRemaining(name ->
                        marks.put(name, TopicMarks.parse(topics.path(name).asText())));
        return marks;
    }
}
