package io.outboxcdc.it.delivery;

import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.CreateTopicPolicy;

import java.util.Map;
import java.util.Objects;

/** Runs in the brokers, and restricts the topics with "managed" in their names as a managed service does. */
public final class ManagedClusterPolicy implements CreateTopicPolicy {

    @Override
    public void validate(RequestMetadata request) {
        if (!request.topic().contains("managed")) {
            return;
        }
        if (Objects.equals(request.configs().get("retention.ms"), "-1")) {
            throw new PolicyViolationException("Unlimited retention is not included in this plan");
        }
        if (request.replicationFactor() != null && request.replicationFactor() > 2) {
            throw new PolicyViolationException("This plan includes two replicas");
        }
    }

    @Override
    public void configure(Map<String, ?> settings) {}

    @Override
    public void close() {}
}
