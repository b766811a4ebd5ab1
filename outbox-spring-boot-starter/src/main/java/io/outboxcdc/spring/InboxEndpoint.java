package io.outboxcdc.spring;

import io.outboxcdc.client.inbox.InboxMessage;
import org.apache.kafka.common.TopicPartition;
import org.springframework.kafka.listener.ListenerExecutionFailedException;
import org.springframework.kafka.support.TopicPartitionOffset;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** One {@code @KafkaListener}, callable with a message from Kafka or from the inbox table. */
record InboxEndpoint(InboxContainer container, RecordHandler handler, RecordDecoder decoder) {

    List<String> topics() {
        String[] topics = container.getContainerProperties().getTopics();
        return topics == null ? List.of() : List.of(topics);
    }

    boolean subscribesTo(TopicPartition source) {
        Pattern pattern = container.getContainerProperties().getTopicPattern();
        if (pattern != null) {
            return pattern.matcher(source.topic()).matches();
        }
        TopicPartitionOffset[] assigned = container.getContainerProperties().getTopicPartitions();
        if (assigned != null) {
            return Arrays.stream(assigned)
                    .anyMatch(each ->
                            each.getTopic().equals(source.topic()) && each.getPartition() == source.partition());
        }
        return topics().contains(source.topic());
    }

    RecordHandler.Outcome invoke(InboxMessage message) throws Exception {
        try {
            return handler.handle(decoder.decode(message));
        } catch (ListenerExecutionFailedException e) {
            // last_error should show what the application threw.
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }
}
