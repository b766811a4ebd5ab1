package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.decode.SourceCatalog;
import io.outboxcdc.router.internal.smt.route.Router;
import io.outboxcdc.router.internal.smt.route.Verdict;
import io.outboxcdc.sql.internal.task.HoldPosition;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.source.SourceRecord;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A task's holds across Debezium's reconnects; inert unless {@code on.invalid.event=hold}. Only {@link #committed} is thread-safe. */
public final class TaskHolds {

    /** Reads the next batch from the replication stream. */
    @FunctionalInterface
    public interface Source {
        List<SourceRecord> read() throws InterruptedException;
    }

    private volatile Optional<HoldingStream> stream = Optional.empty();

    /**
     * Aligns the stored holds with the position at which a stream is about to start.
     *
     * @param exactlyOnce whether the stored offset is known to cover every record that was sent
     */
    public void start(
            StreamSettings settings,
            HoldOptions options,
            SourceCatalog catalog,
            ContinuityGuard.Start start,
            boolean exactlyOnce)
            throws SQLException {
        Optional<Settings> router = options.router();
        Optional<HoldPosition> sent = exactlyOnce ? Optional.empty() : stream.map(HoldingStream::position);
        stream = HoldStartup.run(settings, router.isPresent(), start, sent)
                .map(result -> new HoldingStream(router.orElseThrow(), catalog, result));
    }

    public List<SourceRecord> poll(Source source) throws SQLException, InterruptedException {
        return stream.isPresent() ? stream.get().poll(source) : source.read();
    }

    public boolean isActive() {
        return stream.isPresent();
    }

    /** Requires {@link #isActive}. */
    public Verdict decide(ConnectRecord<?> change, Router router) {
        return stream.orElseThrow().batch().decide(change, router);
    }

    /** Holds a dead letter's aggregate, and returns whether the dead letter may be sent now. */
    public boolean admit(ConnectRecord<?> record, Verdict.DeadLetter letter) {
        return stream.isEmpty() || stream.get().hold(record, letter);
    }

    public boolean isReleasing() {
        return stream.isPresent() && stream.get().batch().released();
    }

    public void committed(Map<String, ?> offset) {
        stream.ifPresent(holding -> HoldPosition.of(offset).ifPresent(holding::committed));
    }

    public void stop() {
        stream.ifPresent(HoldingStream::close);
    }

    /** The task's failure for a database error of this package. */
    public static RuntimeException failure(SQLException error) {
        return HoldSession.failure(error);
    }
}
