package io.outboxcdc.spring;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.outboxcdc.client.internal.MessageTrace;
import io.outboxcdc.client.internal.TracedMessage;

/** Micrometer's timer and span for one attempt. */
record MessageObservation(Observation observation, Observation.Scope scope) implements MessageTrace {

    static MessageObservation start(TracedMessage message, String group, ObservationRegistry registry) {
        ReceiverContext<TracedMessage> context = new ReceiverContext<>(
                (carrier, name) -> carrier.headers().apply(name).orElse(null));
        context.setCarrier(message);
        Observation observation = Observation.createNotStarted("outbox.inbox.process", () -> context, registry)
                .contextualName(message.spanName())
                .lowCardinalityKeyValue("consumer", group)
                .lowCardinalityKeyValue("topic", message.topic());
        // High-cardinality values reach only the span, so the timer's tags stay as they are.
        message.attributes().forEach(observation::highCardinalityKeyValue);
        observation.highCardinalityKeyValue("messaging.consumer.group.name", group);
        return new MessageObservation(observation, observation.start().openScope());
    }

    @Override
    public void fail(Throwable failure) {
        observation.error(failure);
    }

    @Override
    public void close() {
        scope.close();
    }

    @Override
    public void end() {
        observation.stop();
    }
}
