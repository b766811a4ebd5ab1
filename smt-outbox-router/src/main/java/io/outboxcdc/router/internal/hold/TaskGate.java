package io.outboxcdc.router.internal.hold;

import io.outboxcdc.router.internal.config.Settings;
import io.outboxcdc.router.internal.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.continuity.StreamSettings;
import io.outboxcdc.router.internal.route.Verdict;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.source.SourceRecord;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A task's holds and kept rows, across Debezium's reconnects. For use by the task's thread, except for {@link #committed}. */
public final class TaskGate extends EventGate {

    /** Reads the next batch from the replication stream. */
    @FunctionalInterface
    public interface Source {
        List<SourceRecord> read() throws InterruptedException;
    }

    private Optional<KeptRows> keptRows = Optional.empty();
    private volatile Optional<HoldingStream> holds = Optional.empty();

    /**
     * Aligns the stored holds with the position at which a stream is about to start.
     *
     * @param exactlyOnce whether the stored offset is known to cover every record that was sent
     */
    public void start(
            StreamSettings stream, Map<String, String> config, ContinuityGuard.Start start, boolean exactlyOnce) {
        if (keptRows.isEmpty()) {
            keptRows = Optional.of(new KeptRows(stream, new HoldOptions(config)));
        }
        Optional<Settings> router = new HoldOptions(config).router();
        Optional<HoldPosition> sent = exactlyOnce ? Optional.empty() : holds.map(HoldingStream::position);
        try {
            Optional<HoldStartup.Result> found = HoldStartup.run(stream, router.isPresent(), start, sent);
            holds = found.map(result -> new HoldingStream(router.orElseThrow(), result));
        } catch (SQLException e) {
            throw HoldSession.failure(e);
        }
    }

    public List<SourceRecord> poll(Source source) throws InterruptedException {
        bind();
        keptRows.ifPresent(KeptRows::beforePoll);
        try {
            return holds.isPresent() ? holds.get().poll(source) : source.read();
        } catch (SQLException e) {
            throw HoldSession.failure(e);
        }
    }

    /** Takes an offset that Kafka has committed. */
    public void committed(Map<String, ?> offset) {
        holds.ifPresent(stream -> HoldPosition.of(offset).ifPresent(stream::committed));
    }

    public void stop() {
        unbind();
        holds.ifPresent(HoldingStream::close);
        keptRows.ifPresent(KeptRows::close);
    }

    @Override
    public boolean admits(ConnectRecord<?> record) {
        return holds.isPresent() ? holds.get().batch().admits(record) : super.admits(record);
    }

    @Override
    public Optional<Verdict.DeadLetter> earlierVerdict(ConnectRecord<?> record) {
        return holds.isPresent() ? holds.get().batch().verdict(record) : Optional.empty();
    }

    @Override
    public boolean recordLetter(ConnectRecord<?> record, Verdict.DeadLetter letter, boolean complete) {
        if (holds.isPresent() && !holds.get().hold(record, letter)) {
            return false;
        }
        keptRows.ifPresent(rows -> rows.keep(letter, complete));
        return true;
    }
}
