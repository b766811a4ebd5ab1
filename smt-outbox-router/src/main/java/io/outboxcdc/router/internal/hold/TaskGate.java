package io.outboxcdc.router.internal.hold;

import io.outboxcdc.router.internal.config.Settings;
import io.outboxcdc.router.internal.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.continuity.StreamSettings;
import io.outboxcdc.router.internal.decode.CurrentColumns;
import io.outboxcdc.router.internal.decode.OutboxEvent;
import io.outboxcdc.router.internal.decode.TableName;
import io.outboxcdc.router.internal.delivery.DisabledSafeguards;
import io.outboxcdc.router.internal.output.OutageWait;
import io.outboxcdc.router.internal.output.RejectionHistory;
import io.outboxcdc.router.internal.route.Verdict;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.source.SourceRecord;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A task's holds and kept rows, across Debezium's reconnects. For use by the task's thread, except for {@link #committed}. */
public final class TaskGate extends EventGate implements RejectionHistory {

    /** Reads the next batch from the replication stream. */
    @FunctionalInterface
    public interface Source {
        List<SourceRecord> read() throws InterruptedException;
    }

    private final DisabledSafeguards disabled;
    private DatabaseRetry retry = new DatabaseRetry(Optional.empty());
    private boolean deferred;
    private boolean maySkip = true;
    private Optional<ColumnCatalog> catalog = Optional.empty();
    private Optional<RedriveJournal> journal = Optional.empty();
    private Optional<KeptRowWriter> keptRows = Optional.empty();
    private volatile Optional<HoldingStream> holds = Optional.empty();

    public TaskGate(DisabledSafeguards disabled) {
        this.disabled = disabled;
    }

    /** Lets a dead letter wait out a database outage of any length. To be called before {@link #start}. */
    public void waitWith(OutageWait worker) {
        retry = new DatabaseRetry(Optional.of(worker));
    }

    /**
     * Defers protecting the rows of complete dead letters from retention. The returned action protects them, and must run before
     * each Kafka commit.
     */
    public Runnable deferUntilCommit() {
        deferred = true;
        return () -> keptRows.ifPresent(KeptRowWriter::beforeCommit);
    }

    /**
     * Aligns the stored holds with the position at which a stream is about to start.
     *
     * @param exactlyOnce whether the stored offset is known to cover every record that was sent
     */
    public void start(
            StreamSettings stream, Map<String, String> config, ContinuityGuard.Start start, boolean exactlyOnce) {
        if (keptRows.isEmpty()) {
            keptRows = Optional.of(new KeptRowWriter(stream, new HoldOptions(config), retry, disabled));
            journal = Optional.of(new RedriveJournal(stream));
            catalog = Optional.of(new ColumnCatalog(stream, config, retry));
            maySkip = new HoldOptions(config).toleratesErrors();
        }
        Optional<Settings> router = new HoldOptions(config).router();
        Optional<HoldPosition> sent = exactlyOnce ? Optional.empty() : holds.map(HoldingStream::position);
        try {
            keptRows.get().checkAccess();
            RoutingReport.send(stream, config);
            Optional<HoldStartup.Result> found = HoldStartup.run(stream, router.isPresent(), start, sent);
            holds = found.map(result -> new HoldingStream(router.orElseThrow(), result));
        } catch (SQLException e) {
            throw HoldSession.failure(e);
        }
    }

    public List<SourceRecord> poll(Source source) throws InterruptedException {
        bind();
        keptRows.ifPresent(KeptRowWriter::beforePoll);
        try {
            return holds.isPresent() ? holds.get().poll(source) : source.read();
        } catch (SQLException e) {
            throw HoldSession.failure(e);
        }
    }

    /** Tells the holds that Kafka has committed this offset, so that the changes it covers can become final. */
    public void committed(Map<String, ?> offset) {
        holds.ifPresent(stream -> HoldPosition.of(offset).ifPresent(stream::committed));
    }

    public void stop() {
        unbind();
        holds.ifPresent(HoldingStream::close);
        keptRows.ifPresent(KeptRowWriter::close);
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
        if (deferred && !KeptRowWriter.isOnlyCopy(letter, complete)) {
            keptRows.ifPresent(rows -> rows.keepAtCommit(letter));
            return true;
        }
        keptRows.ifPresent(rows -> rows.keep(letter, complete));
        return true;
    }

    @Override
    public void recordEvent(OutboxEvent event) {
        // Release a kept row only with transactions, because only a commit proves that Kafka has the event.
        if (deferred && keptRows.isPresent()) {
            keptRows.get().published(event);
        }
    }

    @Override
    public boolean maySkip(ConnectRecord<?> record) {
        return maySkip;
    }

    @Override
    Optional<CurrentColumns> columns(ConnectRecord<?> record, TableName table) {
        return catalog.flatMap(found -> found.read(table));
    }

    @Override
    public Optional<OutboxEvent> released(ConnectRecord<?> record) {
        return isReleasing() ? holds.orElseThrow().batch().released(record).map(Arrival::event) : Optional.empty();
    }

    @Override
    public boolean isReleasing() {
        return holds.isPresent() && holds.get().batch().released();
    }

    @Override
    public int countRedriven(List<Object> eventIds) {
        return journal.map(found -> retry.call("look up redriven events", () -> found.countListed(eventIds)))
                .orElse(0);
    }
}
