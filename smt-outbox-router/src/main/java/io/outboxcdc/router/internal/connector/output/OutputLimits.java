package io.outboxcdc.router.internal.connector.output;

import io.outboxcdc.router.internal.link.RejectedException;
import io.outboxcdc.router.internal.link.RejectedException.Scope;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.router.internal.smt.model.TopicName;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.router.internal.smt.topic.TopicLimits;
import io.outboxcdc.sql.internal.task.RouterDefaults;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.Optional;

/**
 * The limits that apply after transforms and converters have changed what the router checked.
 *
 * @param maxRequestBytes the producer's {@code max.request.size}
 * @param maxRejections the value of {@link #MAX_REJECTIONS}
 */
public record OutputLimits(int maxRequestBytes, int maxRejections, boolean stockCompatible, TopicCatalog topics) {

    public static final String MAX_REJECTIONS = "max.consecutive.rejections";

    static boolean hasLegalTopic(SourceRecord record) {
        return record.topic() != null && TopicName.isLegal(record.topic());
    }

    /** Throws if Kafka would reject the record, which would fail the task. */
    Encoded check(Encoded record) throws RejectedException {
        if (violation(record, topics.limits(record.topic())).isPresent()) {
            Optional<RejectedException> confirmed = violation(record, topics.freshLimits(record.topic()));
            if (confirmed.isPresent()) {
                throw confirmed.get();
            }
        }
        return record;
    }

    private Optional<RejectedException> violation(Encoded record, TopicLimits topic) {
        int maxBytes = Math.min(maxRequestBytes - RouterDefaults.FRAMING_BYTES, topic.maxRecordBytes(stockCompatible));
        if (record.size() > maxBytes) {
            return Optional.of(new RejectedException(
                    DeadLetterReason.RECORD_TOO_LARGE,
                    Scope.RECORD,
                    "the converted record has " + record.size() + " bytes, and the producer and topic accept "
                            + maxBytes));
        }
        Integer partition = record.kafkaPartition();
        if (partition != null && (partition < 0 || !topic.hasPartition(partition))) {
            return transformed("a partition that its topic lacks");
        }
        if (record.timestamp() != null && record.timestamp() < -1) {
            return transformed("a negative timestamp");
        }
        return record.key() == null && topic.compacted()
                ? transformed("no key, and its topic is compacted")
                : Optional.empty();
    }

    private static Optional<RejectedException> transformed(String defect) {
        return Optional.of(new RejectedException(
                DeadLetterReason.TRANSFORM_FAILED, Scope.UNKNOWN, "the transformed record has " + defect));
    }
}
