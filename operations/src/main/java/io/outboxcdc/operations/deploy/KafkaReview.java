package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.kafka.AdvertisedAddresses;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.kafka.KafkaCluster;
import io.outboxcdc.pipeline.kafka.KafkaClusterReader;
import io.outboxcdc.pipeline.model.Pipeline;
import org.apache.kafka.common.KafkaException;

import java.util.List;
import java.util.Optional;
import java.util.Properties;

/** Reads Kafka's facts for a deployment. */
final class KafkaReview {

    private KafkaReview() {}

    /** Empty when Kafka cannot be read, which adds a finding. */
    static Optional<KafkaCluster> read(Properties client, Pipeline pipeline, List<Problem> findings)
            throws InterruptedException {
        try {
            // An admin client reports a missing TLS setting only as the death of its thread.
            KafkaClients.check(client);
            return Optional.of(KafkaClusterReader.read(client, List.of(pipeline)));
        } catch (AdvertisedAddresses.UnreachableException e) {
            findings.add(Problem.error("KAFKA", "brokers", KafkaClients.failure(client, e), AdvertisedAddresses.FIX));
            return Optional.empty();
        } catch (KafkaException e) {
            String problem = "cannot list Kafka's topics. " + KafkaClients.failure(client, e);
            findings.add(Problem.error(
                    "KAFKA",
                    "brokers",
                    problem,
                    "Correct --bootstrap-servers, or omit it to skip the Kafka checks."
                            + " After a timeout, raise default.api.timeout.ms in --kafka-config."));
            return Optional.empty();
        }
    }
}
