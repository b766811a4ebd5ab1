package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.sql.internal.task.MarkerDefect;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.SupportedVersionRange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.ExecutionException;

/** Warns a transactional task's operator of brokers that can lose a transaction marker. */
final class BrokerDefects {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerDefects.class);

    private BrokerDefects() {}

    static void warn(Admin admin, String fixedRelease) {
        try {
            SupportedVersionRange metadata = admin.describeFeatures()
                    .featureMetadata()
                    .get()
                    .supportedFeatures()
                    .get("metadata.version");
            int level = metadata == null ? 0 : metadata.maxVersion();
            if (MarkerDefect.isPossible(level) && !MarkerDefect.isFixed(level, fixedRelease)) {
                LOG.warn(
                        "[KAFKA_20734] The brokers run Kafka {}, and this task writes in transactions: {}. {}",
                        MarkerDefect.minorVersion(level),
                        MarkerDefect.EFFECT,
                        MarkerDefect.REMEDY);
            }
        } catch (ExecutionException e) {
            LOG.info("Cannot check the brokers' version for known defects: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
