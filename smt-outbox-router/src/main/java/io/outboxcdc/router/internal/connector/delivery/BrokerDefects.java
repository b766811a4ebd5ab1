package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.ConnectorSettings;
import io.outboxcdc.router.internal.kafka.Brokers;
import io.outboxcdc.sql.internal.task.MarkerDefect;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.clients.admin.Admin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** Keeps a transactional task away from brokers that can lose a transaction marker. */
final class BrokerDefects {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerDefects.class);

    private BrokerDefects() {}

    /** Why the task must not write; empty also if the brokers do not answer. */
    static Optional<DeliveryException> refusal(Admin admin, ConnectorSettings settings) {
        try {
            int level = Brokers.metadataLevel(admin);
            if (MarkerDefect.forbidsTransactions(
                    level,
                    Objects.toString(settings.all().get(MarkerDefect.OPTION), ""),
                    Objects.toString(settings.all().get(MarkerDefect.ACCEPT_OPTION), ""))) {
                return Optional.of(new DeliveryException(
                        TaskCode.KAFKA_20734,
                        "The brokers run Kafka %s, and this worker uses exactly-once: %s. %s"
                                .formatted(
                                        MarkerDefect.minorVersion(level), MarkerDefect.EFFECT, MarkerDefect.REMEDY)));
            }
        } catch (ExecutionException e) {
            LOG.info("Cannot check the brokers' version for known defects: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }
}
