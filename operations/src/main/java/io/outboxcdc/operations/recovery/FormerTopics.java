package io.outboxcdc.operations.recovery;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.pipeline.model.Destination;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.internal.task.Receipt;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tells a connector from one of the same name on another Connect cluster by the topics in the receipt. The Connect cluster itself
 * is no evidence, because a pipeline may move to another.
 */
final class FormerTopics {
    private static final ObjectMapper JSON = new ObjectMapper();

    private FormerTopics() {}

    /** One of the receipt's event topics, if the pipeline writes none of them; otherwise empty. */
    static Optional<String> foreign(Receipt receipt, Pipeline pipeline, boolean hasOffset) {
        // A later transform may rename the topics of some types only, which the configuration does not show.
        // A connector with an offset then gets the benefit of the doubt.
        boolean comparable = EventTopics.of(pipeline).origin() == EventTopics.Origin.ROUTER
                || (pipeline.chain().renames() && !hasOffset);
        List<String> events = topics(receipt).stream()
                .filter(topic -> !topic.startsWith("__"))
                .filter(topic -> !pipeline.heartbeatTopic().equals(Optional.of(topic)))
                .filter(topic -> !Destination.matches(pipeline.deadLetterTopics(), topic))
                .toList();
        return comparable && events.stream().noneMatch(pipeline::isEventTopic)
                ? events.stream().findFirst()
                : Optional.empty();
    }

    private static List<String> topics(Receipt receipt) {
        try {
            return JSON.readTree(receipt.json())
                    .path("topics")
                    .propertyStream()
                    .map(Map.Entry::getKey)
                    .sorted()
                    .toList();
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }
}
