package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.acks.AcksLabel;
import io.outboxcdc.router.internal.connector.acks.LossDetector;
import io.outboxcdc.sql.internal.task.GapRule.Kafka;
import io.outboxcdc.sql.internal.task.Receipt;
import org.apache.kafka.connect.errors.RetriableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;

/**
 * What a starting task finds when it compares the slot's receipt with its Kafka cluster.
 *
 * @param cluster empty if the task cannot watch Kafka
 * @param loss empty unless {@code kafka} is {@code LOST}
 * @param answered false if some partition is unavailable
 */
record KafkaEvidence(String cluster, Kafka kafka, String loss, boolean answered) {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaEvidence.class);

    static KafkaEvidence read(Optional<LossDetector> detector, Optional<Receipt> stored, OffsetLabels offset) {
        String cluster = detector.map(kafka -> kafka.clusterId()
                        .orElseThrow(() -> new RetriableException("Waiting for Kafka to report its cluster id.")))
                .orElse("");
        Receipt receipt = stored.orElse(null);
        boolean reported = receipt != null
                && !receipt.loss().isEmpty()
                && (cluster.isEmpty() || ReceiptJson.of(receipt).lossCluster().equals(cluster));
        if (receipt != null && reported && !isDisproved(receipt, detector)) {
            return lost(cluster, receipt.loss());
        }
        if (receipt == null || receipt.cluster().isEmpty() || detector.isEmpty()) {
            return new KafkaEvidence(cluster, Kafka.UNPROVEN, "", true);
        }
        if (!receipt.cluster().equals(cluster)) {
            return lost(cluster, "they went to cluster " + receipt.cluster() + ", and this is cluster " + cluster);
        }
        LossDetector kafka = detector.get();
        ReceiptJson json = ReceiptJson.of(receipt);
        kafka.adopt(AcksLabel.merge(json.marks(), offset.acksSince(json.stream())));
        boolean answered = kafka.check();
        if (reported && kafka.loss().isEmpty()) {
            if (!answered) {
                return new KafkaEvidence(cluster, Kafka.LOST, receipt.loss(), false);
            }
            LOG.warn(
                    "Kafka has the records that an earlier task reported lost ({}), so delivery resumes. To resume"
                            + " retention too, run outboxctl slot recover.",
                    receipt.loss());
        }
        Kafka found = answered && !kafka.sawDeletedTopic() ? Kafka.INTACT : Kafka.UNPROVEN;
        return kafka.loss().map(loss -> lost(cluster, loss)).orElse(new KafkaEvidence(cluster, found, "", answered));
    }

    private static boolean isDisproved(Receipt receipt, Optional<LossDetector> detector) {
        return detector.filter(kafka -> kafka.disproves(ReceiptJson.of(receipt).lossShortfalls()))
                .isPresent();
    }

    private static KafkaEvidence lost(String cluster, String loss) {
        return new KafkaEvidence(cluster, Kafka.LOST, loss, true);
    }
}
