package io.outboxcdc.spring;

import io.outboxcdc.client.inbox.InboxMessage;
import org.springframework.kafka.listener.ListenerExecutionFailedException;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.kafka.support.TopicPartitionOffset;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** One {@code @KafkaListener}, callable with a message from Kafka or from the inbox table. */
record InboxEndpoint(MessageListenerContainer container, RecordHandler handler, RecordDecoder decoder) {

    boolean isActive() {
        return container.isRunning() && !container.isPauseRequested();
    }

    List<String> topics() {
        String[] topics = container.getContainerProperties().getTopics();
        return topics == null ? List.of() : List.of(topics);
    }

    boolean subscribesTo(InboxMessage message) {
        Pattern pattern = container.getContainerProperties().getTopicPattern();
        if (pattern != null) {
            return pattern.matcher(message.topic()).matches();
        }
        TopicPartitionOffset[] assigned = container.getContainerProperties().getTopicPartitions();
        if (assigned != null) {
            return Arrays.stream(assigned)
                    .anyMatch(each ->
                            each.getTopic().equals(message.topic()) && each.getPartition() == message.partition());
        }
        return topics().contains(message.topic());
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
