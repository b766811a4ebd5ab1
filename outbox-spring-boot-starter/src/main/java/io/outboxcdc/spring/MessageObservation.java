package io.outboxcdc.spring;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.outboxcdc.client.internal.MessageTrace;
import io.outboxcdc.client.internal.TracedMessage;

/** Micrometer's timer and span for one attempt. */
record MessageObservation(Observation observation, Observation.Scope scope, ObservationRegistry registry)
        implements MessageTrace {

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
        return new MessageObservation(observation, observation.start().openScope(), registry);
    }

    @Override
    public void fail(Throwable failure) {
        observation.error(failure);
    }

    @Override
    public void close() {
        // Hibernate can be set to return the connection during the commit. That closes the connection's scope, which
        // this one
        // would make current again.
        boolean outlivedParent = registry.getCurrentObservationScope() == null;
        scope.close();
        if (outlivedParent) {
            registry.setCurrentObservationScope(null);
        }
    }

    @Override
    public void end() {
        observation.stop();
    }
}
