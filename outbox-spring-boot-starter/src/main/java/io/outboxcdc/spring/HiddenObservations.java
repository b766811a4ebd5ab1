package io.outboxcdc.spring;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.kafka.listener.DelegatingMessageListener;

/**
 * A registry that never has a current observation. Spring's listener adapters stop the current observation, which even the no-op
 * registry returns. The inbox's observation would then end before the commit and be counted twice.
 */
final class HiddenObservations implements ObservationRegistry {

    private static final String PROPERTY = "observationRegistry";

    private HiddenObservations() {}

    /** Sets this registry on a listener adapter, if it accepts one. That depends on the version of Spring Kafka. */
    static void installOn(Object listener) {
        BeanWrapper adapter = PropertyAccessorFactory.forBeanPropertyAccess(listener);
        if (adapter.isWritableProperty(PROPERTY)) {
            adapter.setPropertyValue(PROPERTY, new HiddenObservations());
        }
        if (listener instanceof DelegatingMessageListener<?> delegating) {
            installOn(delegating.getDelegate());
        }
    }

    @Override
    public @Nullable Observation getCurrentObservation() {
        return null;
    }

    @Override
    public Observation.@Nullable Scope getCurrentObservationScope() {
        return null;
    }

    @Override
    public void setCurrentObservationScope(Observation.@Nullable Scope scope) {}

    @Override
    public ObservationConfig observationConfig() {
        return NOOP.observationConfig();
    }
}
