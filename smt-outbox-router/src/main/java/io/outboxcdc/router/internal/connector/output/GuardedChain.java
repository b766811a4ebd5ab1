package io.outboxcdc.router.internal.connector.output;

import io.outboxcdc.router.internal.link.RejectedException;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;

/**
 * Runs a task's transforms from its first router on, and its converters, as one step that yields bytes. Connect runs them separately,
 * and can only fail the task or drop the record. For use by the task's thread.
 */
public final class GuardedChain implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(GuardedChain.class);
    private static final String HEARTBEAT = "io.debezium.connector.common.Heartbeat";

    private final List<Stage> stages;
    private final List<GuardedOutput> outputs = new ArrayList<>();
    private final Encoder encoder;
    private int current;
    private boolean plainHeartbeats;
    private @Nullable OutputException failure;

    public GuardedChain(
            List<Stage> stages,
            Converters converters,
            OutputLimits limits,
            OutageWait outage,
            RejectionHistory history) {
        this.stages = List.copyOf(stages);
        this.encoder = new Encoder(converters, new Attempts(outage));
        for (int next = 1; next <= stages.size(); next++) {
            outputs.add(new GuardedOutput(this.stages.subList(next, stages.size()), encoder, limits, history));
        }
    }

    /** Returns a record whose key, value and headers are byte arrays, or null if a transform dropped it. */
    public @Nullable SourceRecord apply(SourceRecord record) {
        throwIfFailed();
        try {
            return run(record);
        } catch (OutputException e) {
            failure = e;
            throw e;
        } catch (RejectedException e) {
            throw OutputException.misconfigured(
                    "On a record for topic " + record.topic() + " that is not an outbox event, " + e.why);
        }
    }

    /**
     * Passes an event through the steps after the router that {@link #apply} is running, so that a rejection can still become a
     * dead letter. Returns null if a transform drops the event.
     */
    public @Nullable SourceRecord finishEvent(SourceRecord event, boolean expanded) throws RejectedException {
        return outputs.get(current).event(event, expanded);
    }

    /** As {@link #finishEvent}, for a dead letter, which is never dropped or rejected. */
    public SourceRecord finishLetter(SourceRecord letter) {
        return outputs.get(current).letter(letter);
    }

    /**
     * Rethrows the chain's earlier failure. With {@code errors.tolerance=all} Connect skips the failed record, and no later
     * record may move the offset past it.
     */
    public void throwIfFailed() {
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void close() {
        stages.forEach(stage -> Utils.closeQuietly(stage.resources(), stage.name()));
    }

    private @Nullable SourceRecord run(SourceRecord input) throws RejectedException {
        boolean heartbeat = input.valueSchema() != null
                && HEARTBEAT.equals(input.valueSchema().name());
        SourceRecord record = input;
        for (int i = 0; i < stages.size(); i++) {
            Stage stage = stages.get(i);
            current = i;
            record = stage.router() ? stage.step().apply(record) : transform(stage, record, heartbeat);
            if (record == null || record instanceof Encoded) {
                return record;
            }
        }
        return heartbeat ? encodeHeartbeat(record) : encoder.strict(record);
    }

    private @Nullable SourceRecord transform(Stage stage, SourceRecord record, boolean heartbeat)
            throws RejectedException {
        try {
            return encoder.attempts().apply(stage, record);
        } catch (RejectedException e) {
            if (heartbeat) {
                return record;
            }
            throw e;
        }
    }

    /** Only a heartbeat's offset matters, so converters that are meant for events need not accept it. */
    private Encoded encodeHeartbeat(SourceRecord heartbeat) {
        if (!plainHeartbeats) {
            try {
                return encoder.strict(heartbeat);
            } catch (RejectedException e) {
                LOG.info("Writing heartbeats as plain JSON, because {}", e.why);
                plainHeartbeats = true;
            }
        }
        return Encoder.plain(heartbeat);
    }
}
