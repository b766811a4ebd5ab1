package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.acks.AcksLabel;
import io.outboxcdc.router.internal.connector.acks.Logs;
import io.outboxcdc.router.internal.connector.acks.LossDetector;
import io.outboxcdc.router.internal.connector.acks.TopicMarks;
import io.outboxcdc.sql.internal.task.AcksEntry;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.GapRule.Kafka;
import io.outboxcdc.sql.internal.task.Receipt;
import io.outboxcdc.sql.internal.task.TaskReason;
import org.apache.kafka.connect.errors.RetriableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What a starting task finds when it compares the slot's receipt with its Kafka cluster.
 *
 * @param cluster empty if the task cannot watch Kafka
 * @param loss empty unless {@code kafka} is {@code LOST}
 * @param answered false if some partition is unavailable
 * @param otherCluster whether the loss is that the events went to another cluster, which can also be a wrong address
 */
public record KafkaEvidence(String cluster, Kafka kafka, String loss, boolean answered, boolean otherCluster) {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaEvidence.class);

    private static final String ENTRY_LOST = "the entry " + AcksEntry.PARTITION_KEY
            + " in Connect's offsets is missing or older than the stored offset requires, so events can be missing too";

    KafkaEvidence(String cluster, Kafka kafka, String loss, boolean answered) {
        this(cluster, kafka, loss, answered, false);
    }

    TaskReason lossReason() {
        return otherCluster ? TaskReason.OTHER_KAFKA_CLUSTER : TaskReason.KAFKA_LOST;
    }

    /** Whether every partition still has what a receipt and an offset say that it acknowledged. For a recovery, when no task runs. */
    public static boolean keepsAcknowledged(Logs logs, Optional<Receipt> receipt, Map<String, ?> offset) {
        LossDetector detector = new LossDetector(logs);
        if (AcksEntry.isNeededBy(offset) || detector.clusterId().isEmpty()) {
            return false;
        }
        KafkaEvidence found = read(Optional.of(detector), receipt, new ConnectorOffset(offset));
        return found.answered && found.kafka != Kafka.LOST;
    }

    static KafkaEvidence read(Optional<LossDetector> detector, Optional<Receipt> stored, ConnectorOffset offset) {
        String cluster = detector.map(kafka -> kafka.clusterId()
                        .orElseThrow(() -> new RetriableException("Waiting for Kafka to report its cluster id.")))
                .orElse("");
        Receipt receipt = stored.orElse(null);
        boolean reported = receipt != null
                && !receipt.loss().isEmpty()
                && (cluster.isEmpty() || ReceiptJson.of(receipt).lossCluster().equals(cluster));
        if (receipt != null && reported && !isDisproved(receipt, detector)) {
            String lacking = ReceiptJson.of(receipt).lossCluster();
            boolean otherCluster = !receipt.cluster().isEmpty()
                    && !lacking.isEmpty()
                    && !receipt.cluster().equals(lacking);
            return new KafkaEvidence(cluster, Kafka.LOST, receipt.loss(), true, otherCluster);
        }
        if (detector.isEmpty()) {
            return new KafkaEvidence(cluster, Kafka.UNPROVEN, "", true);
        }
        String acks = offset.acksSince(
                receipt == null || receipt.cluster().isEmpty() ? "" : ReceiptJson.of(receipt).stream());
        if (AcksEntry.isLost(acks)) {
            return lost(cluster, ENTRY_LOST);
        }
        if (receipt == null || receipt.cluster().isEmpty()) {
            return ofOffset(cluster, detector.get(), acks);
        }
        if (!receipt.cluster().equals(cluster)) {
            String loss = "they went to cluster " + receipt.cluster() + ", and this is cluster " + cluster;
            return new KafkaEvidence(cluster, Kafka.LOST, loss, true, true);
        }
        LossDetector kafka = detector.get();
        kafka.adopt(AcksLabel.merge(ReceiptJson.of(receipt).marks(), acks));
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

    /** Without a receipt, as for an own table, the offset's label can show a loss but not rule one out. */
    private static KafkaEvidence ofOffset(String cluster, LossDetector kafka, String acks) {
        Map<String, TopicMarks> marks = new HashMap<>(AcksLabel.merge(Map.of(), acks));
        // Without its id, a recreated topic would look truncated.
        marks.values().removeIf(topic -> topic.id().isEmpty());
        kafka.adopt(marks);
        boolean answered = kafka.check();
        return kafka.loss()
                .map(loss -> lost(cluster, loss))
                .orElse(new KafkaEvidence(cluster, Kafka.UNPROVEN, "", answered));
    }

    private static boolean isDisproved(Receipt receipt, Optional<LossDetector> detector) {
        return detector.filter(kafka -> kafka.disproves(ReceiptJson.of(receipt).lossShortfalls()))
                .isPresent();
    }

    private static KafkaEvidence lost(String cluster, String loss) {
        return new KafkaEvidence(cluster, Kafka.LOST, loss, true);
    }
}
