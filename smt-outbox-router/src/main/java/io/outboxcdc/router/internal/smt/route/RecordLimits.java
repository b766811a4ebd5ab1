package io.outboxcdc.router.internal.smt.route;

import io.outboxcdc.router.internal.smt.config.RouterOption;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.model.RecordSize;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.router.internal.smt.topic.TopicLimits;
import org.apache.kafka.connect.header.Headers;
import org.jspecify.annotations.Nullable;

import java.util.Optional;

/** The limits on one record: those of the router's options and those of its topic. */
record RecordLimits(Settings settings, String topic, TopicLimits ofTopic, TopicCatalog catalog) {

    static RecordLimits of(Settings settings, String topic, TopicCatalog catalog) {
        return new RecordLimits(settings, topic, catalog.limits(topic), catalog);
    }

    int maxBytes() {
        return Math.min(settings.maxRecordBytes(), ofTopic.maxRecordBytes());
    }

    boolean hasPartition(long partition) {
        return partition >= 0
                && partition <= settings.lastPartition()
                && (ofTopic.hasPartition(partition) || fresh().hasPartition(partition));
    }

    /** Why the record is too large, if it is. The exact size needs a pass over every character, so a bound is tried first. */
    Optional<String> exceededBy(@Nullable Object key, @Nullable Object payload, long besidePayload, Headers headers) {
        if (RecordSize.atMost(key) + RecordSize.atMost(payload) + besidePayload + RecordSize.atMost(headers)
                <= maxBytes()) {
            return Optional.empty();
        }
        long size = RecordSize.of(key) + RecordSize.of(payload) + besidePayload + RecordSize.of(headers);
        if (size > settings.maxRecordBytes()) {
            return Optional.of("the record has " + size + " bytes and " + RouterOption.MAX_BYTES.key + " is "
                    + settings.maxRecordBytes());
        }
        TopicLimits current = size <= ofTopic.maxRecordBytes(settings.stockCompatible()) ? ofTopic : fresh();
        return size <= current.maxRecordBytes(settings.stockCompatible())
                ? Optional.empty()
                : Optional.of("the record has " + size + " bytes plus framing, and max.message.bytes of topic " + topic
                        + " is " + current.maxMessageBytes());
    }

    private TopicLimits fresh() {
        return catalog.freshLimits(topic);
    }
}
