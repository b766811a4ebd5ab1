package io.outboxcdc.router.internal.delivery;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.SupportedVersionRange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.ExecutionException;

/** Warns a transactional task's operator of brokers that can lose a transaction marker. */
final class BrokerDefects {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerDefects.class);

    /** The metadata level of Kafka 4.3. Brokers do not report their release, only the metadata levels that they support. */
    private static final int METADATA_4_3 = 30;

    private static final int METADATA_4_4 = 33;

    private BrokerDefects() {}

    static void warn(Admin admin) {
        try {
            SupportedVersionRange metadata = admin.describeFeatures()
                    .featureMetadata()
                    .get()
                    .supportedFeatures()
                    .get("metadata.version");
            if (metadata != null && metadata.maxVersion() >= METADATA_4_3 && metadata.maxVersion() <= METADATA_4_4) {
                LOG.warn(
                        "[KAFKA_20734] The brokers run Kafka 4.3 or 4.4, and this task writes in transactions. Up to 4.3.2 and 4.4.0,"
                                + " a partition without a leader misses its transaction marker, which blocks, loses or duplicates events."
                                + " Use other brokers, or follow docs/concepts/guarantees.md#switch-to-at-least-once.");
            }
        } catch (ExecutionException e) {
            LOG.info("Cannot check the brokers' version for known defects: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
