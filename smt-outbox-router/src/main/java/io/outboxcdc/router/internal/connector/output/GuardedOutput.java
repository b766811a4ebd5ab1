package io.outboxcdc.router.internal.connector.output;

import io.outboxcdc.router.internal.link.RejectedException;
import io.outboxcdc.router.internal.link.RejectedException.Scope;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.router.internal.smt.model.HeaderNames;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

import java.util.List;

/** The transforms and converters after one router. */
final class GuardedOutput {

    private final List<Stage> stages;
    private final Encoder encoder;
    private final OutputLimits limits;
    private final RejectionStreak streak;

    GuardedOutput(List<Stage> stages, Encoder encoder, OutputLimits limits, RejectionHistory history) {
        this.stages = stages;
        this.encoder = encoder;
        this.limits = limits;
        this.streak = new RejectionStreak(limits.maxRejections(), history);
    }

    @Nullable
    SourceRecord event(SourceRecord event, boolean expanded) throws RejectedException {
        // Read the headers before converting, because some transforms change the headers of their input.
        Object id = event.headers().lastWithName(HeaderNames.ID).value();
        boolean replayed = event.headers().lastWithName(HeaderNames.REPLAY) != null;
        try {
            return convert(event);
        } catch (RejectedException e) {
            boolean mayReadValue = !stages.isEmpty() || e.why.startsWith(Encoder.VALUE);
            if (!replayed) {
                streak.rejected(id, e, mayReadValue && (expanded || event.value() == null));
            }
            throw e;
        }
    }

    /**
     * Transforms and converts a dead letter. Transforms may change its topic and key, and add headers. They cannot drop it, or
     * change its value or existing headers.
     */
    SourceRecord letter(SourceRecord letter) {
        // Some transforms change the headers of their input.
        SourceRecord routed =
                copy(letter, letter.topic(), letter, letter.headers().duplicate());
        for (Stage stage : stages) {
            routed = applyOrSkip(stage, routed);
        }
        Headers headers = letter.headers().duplicate();
        for (Header header : routed.headers()) {
            if (letter.headers().lastWithName(header.key()) == null) {
                headers.add(header);
            }
        }
        try {
            return limits.check(
                    encoder.lenient(copy(letter, routed.topic(), routed.key() == null ? letter : routed, headers)));
        } catch (RejectedException grown) {
            return Encoder.plain(copy(letter, routed.topic(), letter, letter.headers()));
        }
    }

    private @Nullable SourceRecord convert(SourceRecord event) throws RejectedException {
        SourceRecord record = event;
        for (Stage stage : stages) {
            record = encoder.attempts().apply(stage, record);
            if (record == null) {
                return null;
            }
        }
        if (!OutputLimits.hasLegalTopic(record)) {
            throw new RejectedException(
                    DeadLetterReason.TRANSFORM_FAILED,
                    Scope.UNKNOWN,
                    "the transformed record has an invalid topic name");
        }
        Encoded encoded = encoder.strict(record);
        // CloudEventsConverter returns null for every record that lacks the metadata of a change event.
        if (encoded.value() == null && record.value() != null) {
            throw OutputException.misconfigured("value.converter turned an event into a tombstone");
        }
        limits.check(encoded);
        streak.accepted();
        return encoded;
    }

    private SourceRecord applyOrSkip(Stage stage, SourceRecord letter) {
        try {
            SourceRecord applied = encoder.attempts().apply(stage, letter);
            return applied != null && OutputLimits.hasLegalTopic(applied) ? applied : letter;
        } catch (RejectedException e) {
            return letter;
        }
    }

    private static SourceRecord copy(SourceRecord letter, String topic, SourceRecord keyed, Headers headers) {
        return letter.newRecord(
                topic,
                null,
                keyed.keySchema(),
                keyed.key(),
                letter.valueSchema(),
                letter.value(),
                letter.timestamp(),
                headers);
    }
}
