package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.acks.AcksLabel;
import io.outboxcdc.router.internal.connector.acks.LossDetector;
import io.outboxcdc.router.internal.connector.acks.PartitionEnds;
import io.outboxcdc.sql.internal.task.OffsetKey;
import org.apache.kafka.clients.producer.ProducerRecord;

import java.util.ArrayList;
import java.util.List;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Adds the {@link AcksLabel} to the offset of a Kafka transaction. Waiting for the acknowledgements would cost a round trip, so the
 * label predicts them. A wrong prediction, as when another producer shares a partition, is replaced before the commit. For use by
 * the task's thread.
 */
final class TransactionAcks {

    private record Prediction(ProducerRecord<byte[], byte[]> offset, AcksLabel label, String text) {}

    private final LossDetector detector;
    private final PartitionGrouping grouping;
    private final List<Prediction> predictions = new ArrayList<>();
    private PartitionEnds expected = new PartitionEnds();

    TransactionAcks(LossDetector detector, PartitionGrouping grouping) {
        this.detector = detector;
        this.grouping = grouping;
    }

    void expect(ProducerRecord<byte[], byte[]> record) {
        expected.expectRecord(record.topic(), grouping.groupOf(record).partition());
    }

    ProducerRecord<byte[], byte[]> labelled(ProducerRecord<byte[], byte[]> offset) {
        if (offset.value() == null || WorkerAcksEntry.isEntry(offset)) {
            return offset;
        }
        AcksLabel label = detector.label();
        String text = label.text(expected);
        predictions.add(new Prediction(offset, label, text));
        return with(offset, text);
    }

    /** Ends a transaction whose records are all acknowledged, and returns the offsets that must replace the predicted ones. */
    List<ProducerRecord<byte[], byte[]>> corrections() {
        expected = detector.ends(true);
        List<ProducerRecord<byte[], byte[]>> corrections = new ArrayList<>();
        for (Prediction prediction : predictions) {
            String actual = prediction.label.text(expected);
            // A corrected offset must not overwrite a later one.
            if (!actual.equals(prediction.text) || !corrections.isEmpty()) {
                corrections.add(with(prediction.offset, actual));
            }
        }
        predictions.clear();
        return corrections;
    }

    void abort() {
        predictions.clear();
    }

    /**
     * Adds the label to an offset record by editing its text. Connect always stores an offset as a flat JSON object, and topic
     * names and ids need no escaping.
     */
    private static ProducerRecord<byte[], byte[]> with(ProducerRecord<byte[], byte[]> offset, String text) {
        String json = new String(offset.value(), UTF_8);
        if (text.isEmpty() || !json.startsWith("{\"")) {
            return offset;
        }
        String labelled = "{\"" + OffsetKey.ACKS.key + "\":\"" + text + "\"," + json.substring(1);
        return new ProducerRecord<>(offset.topic(), offset.partition(), offset.key(), labelled.getBytes(UTF_8));
    }
}
