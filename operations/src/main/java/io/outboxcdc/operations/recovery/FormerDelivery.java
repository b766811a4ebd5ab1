package io.outboxcdc.operations.recovery;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.verify.CannotVerifyException;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.model.Destination;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.internal.task.Receipt;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutionException;

/**
 * Recognizes a slot whose events went through another connector, or to other topics or another Kafka cluster. A copy of a database
 * has its original's rows, system identifier and history, so only the receipt tells it from a restore.
 */
final class FormerDelivery {
    private FormerDelivery() {}

    /** Describes the difference; empty if there is none. A receipt without a cluster is compared by its connector only. */
    static Optional<String> of(Receipt receipt, RecoveryTarget target) throws InterruptedException {
        String connector = target.connector().name();
        if (!receipt.connector().equals(connector)) {
            return Optional.of(describe("by connector " + receipt.connector() + ", not by " + connector));
        }
        Optional<String> topic = FormerTopics.foreign(
                receipt,
                target.connector().pipeline(),
                !target.connector().offset().isEmpty());
        if (topic.isPresent()) {
            return Optional.of(
                    describe("to topic " + topic.get() + ", which connector " + connector + " does not write"));
        }
        if (receipt.cluster().isEmpty()) {
            return Optional.empty();
        }
        String cluster = clusterId(target.scope().client());
        return receipt.cluster().equals(cluster)
                ? Optional.empty()
                : Optional.of(describe("to Kafka cluster " + receipt.cluster() + ", not to " + cluster));
    }

    private static String describe(String difference) {
        return "the slot's events were last delivered " + difference
                + ". If this database is a copy, a recovery would publish its original's events:"
                + " see docs/how-to/recover-and-fail-over.md#refresh-staging-from-production.";
    }

    private static String clusterId(Properties client) throws InterruptedException {
        Duration timeout = KafkaClients.timeout(client).orElse(KafkaClients.TIMEOUT);
        try (Admin admin = Admin.create(KafkaClients.withTimeout(KafkaClients.settings(client), timeout))) {
            // As the task records it, also for a broker that reports none.
            return String.valueOf(admin.describeCluster().clusterId().get());
        } catch (KafkaException e) {
            throw new CannotVerifyException(KafkaClients.failure(client, e), e);
        } catch (ExecutionException e) {
            throw new CannotVerifyException(KafkaClients.failure(client, new KafkaException(e.getCause())), e);
        }
    }

    /**
     * Tells a connector from one of the same name on another Connect cluster by the topics in the receipt. The Connect cluster itself
     * is no evidence, because a pipeline may move to another.
     */
    static final class FormerTopics {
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
}
