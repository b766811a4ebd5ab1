package io.outboxcdc.cli.deploy;

import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.admin.kafka.KafkaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.SupportedVersionRange;
import org.apache.kafka.common.KafkaException;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads Kafka's facts for a deployment. */
final class KafkaReview {

    private static final long BOUND_SECONDS = 20;

    private KafkaReview() {}

    /** Empty when Kafka cannot be read, which adds a finding. */
    static Optional<KafkaCluster> read(Properties client, List<Finding> findings) throws InterruptedException {
        try (Admin admin = Admin.create(client)) {
            Set<String> topics = admin.listTopics().names().get(BOUND_SECONDS, TimeUnit.SECONDS);
            SupportedVersionRange metadata = admin.describeFeatures()
                    .featureMetadata()
                    .get(BOUND_SECONDS, TimeUnit.SECONDS)
                    .supportedFeatures()
                    .get("metadata.version");
            return Optional.of(new KafkaCluster(metadata == null ? 0 : metadata.maxVersion(), topics));
        } catch (ExecutionException | TimeoutException | KafkaException e) {
            String problem = "cannot list Kafka's topics: " + Objects.toString(e.getMessage(), "no response");
            findings.add(Finding.error(
                    "KAFKA", "brokers", problem, "Correct --bootstrap-servers, or omit it to skip the Kafka checks."));
            return Optional.empty();
        }
    }
}
