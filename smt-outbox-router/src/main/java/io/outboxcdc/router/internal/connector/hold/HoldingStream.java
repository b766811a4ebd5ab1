package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.offset.IdentityRecord;
import io.outboxcdc.router.internal.connector.offset.RecordOffset;
import io.outboxcdc.router.internal.smt.config.RouterOption;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.decode.ChangeReader;
import io.outboxcdc.router.internal.smt.decode.Envelope;
import io.outboxcdc.router.internal.smt.decode.SourceCatalog;
import io.outboxcdc.router.internal.smt.route.Verdict;
import io.outboxcdc.sql.internal.task.HoldPosition;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;

/**
 * Diverts the events of held aggregates from one replication stream to the {@link HoldLedger}, and merges released ones back in.
 * The ledger is written before any offset can cover the change, and {@link HoldStartup} undoes what no offset covers.
 */
final class HoldingStream {

    private static final long CHECK_NANOS = Duration.ofSeconds(1).toNanos();

    /**
     * Limits the duration of a batch. Each dead letter costs a database commit, and the batch's Kafka transaction must not time
     * out.
     */
    private static final Duration LONGEST_BATCH = Duration.ofSeconds(2);

    private static final int KEYS_PER_PAGE = 200;

    private final ChangeReader reader;
    private final int maxHeld;
    private final HoldSession session;
    private final HoldLedger ledger;
    private final HeldAggregates held;
    private OfferedBatch batch = new OfferedBatch(List.of(), Map.of());
    private @Nullable SourceRecord lastRead;
    private @Nullable SQLException failure;
    private long step;
    private long offeredStep;
    private long writtenStep;
    private long purgedStep;
    private volatile long committedStep;
    private long checkedNanos = System.nanoTime();
    private boolean streamIdle;

    /** How many events to release before the next read, so that a release outpaces the aggregate's writers. */
    private long releaseFirst;

    HoldingStream(Settings router, SourceCatalog catalog, HoldStartup.Result start) {
        reader = new ChangeReader(router, catalog);
        maxHeld = router.maxHeldAggregates();
        session = start.session();
        ledger = new HoldLedger(session, router.columns());
        held = start.held();
        step = start.firstStep();
        offeredStep = step;
        writtenStep = step;
        purgedStep = start.committedStep();
    }

    List<SourceRecord> poll(TaskHolds.Source source) throws SQLException, InterruptedException {
        if (failure != null) {
            throw failure;
        }
        batch = batch.postponed();
        if (batch.records().isEmpty()) {
            maintain();
            SourceRecord position = lastRead;
            boolean releases = held.anyDue() && (releaseFirst > 0 || streamIdle);
            batch = releases && position != null ? release(position) : divert(source.read());
            offeredStep = step;
        }
        return batch.records();
    }

    OfferedBatch batch() {
        return batch;
    }

    /**
     * Holds a dead letter's aggregate, and returns whether the dead letter may be sent now. It is postponed at the limit of held
     * aggregates, or if the database is unavailable. In an outage the stream restarts and reads the record again.
     */
    boolean hold(ConnectRecord<?> record, Verdict.DeadLetter verdict) {
        // A released event stays in its queue even if the key column has changed since.
        Optional<Aggregate> aggregate =
                batch.released(record).map(Arrival::aggregate).or(() -> Aggregate.of(verdict.event()));
        if (aggregate.isEmpty() || batch.verdict(record).isPresent()) {
            return true;
        }
        Arrival letter = new Arrival(
                (SourceRecord) record, verdict.event(), aggregate.get().heldFor(verdict.reason()));
        UUID key = letter.aggregate().key();
        if (!batch.released() && held.size() >= maxHeld && !held.contains(key)) {
            // Postpone the failure to the next batch, so that the earlier dead letters are committed and the operator
            // can resolve them.
            if (RecordOffset.stepOf(batch.records().get(0)) != letter.step()) {
                batch.postponeAfter(letter.step() - 1);
                return false;
            }
            throw new ConnectException(
                    TaskCode.HOLD_LIMIT.message(held.size() + " aggregates are held, and another event is invalid ("
                            + verdict.reason() + "). Nothing is lost. Raise the router's " + RouterOption.MAX_HELD.key
                            + ", then run outboxctl deadletters list."));
        }
        List<Arrival> followers = batch.followersOf(letter, reader);
        try {
            if (batch.released()) {
                ledger.holdAgain(letter, verdict.reason(), followers);
                held.markDue(key);
            } else {
                ledger.hold(letter, verdict.reason(), followers).forEach(held::markDue);
            }
        } catch (SQLException e) {
            failure = e;
            batch.postponeAfter(letter.step() - 1);
            return false;
        }
        writtenStep = step;
        held.add(letter.aggregate());
        followers.forEach(follower -> held.addFollower(follower.aggregate()));
        batch.held(letter, verdict, followers);
        if (batch.age().compareTo(LONGEST_BATCH) > 0) {
            batch.postponeAfter(letter.step());
        }
        return true;
    }

    /** The position up to which every record was sent or is in the ledger. */
    HoldPosition position() {
        return new HoldPosition(Math.min(offeredStep, batch.lastAdmitted()), session.version());
    }

    void committed(HoldPosition position) {
        committedStep = position.step();
    }

    void close() {
        session.close();
    }

    private OfferedBatch divert(List<SourceRecord> read) throws SQLException {
        streamIdle = read.stream().noneMatch(record -> Envelope.isChange(record.valueSchema()));
        releaseFirst = 1;
        for (SourceRecord record : read) {
            if (record.sourceOffset() != null) {
                lastRead = record;
            }
        }
        List<SourceRecord> records = stepped(read);
        if (held.size() == 0) {
            return new OfferedBatch(records, Map.of());
        }
        List<SourceRecord> flowing = new ArrayList<>();
        List<Arrival> followers = new ArrayList<>();
        for (SourceRecord record : records) {
            Arrival.of(record, reader)
                    .filter(arrival -> held.contains(arrival.aggregate().key()))
                    .ifPresentOrElse(followers::add, () -> flowing.add(record));
        }
        if (!followers.isEmpty()) {
            ledger.append(followers).forEach(held::markDue);
            writtenStep = step;
        }
        for (Arrival follower : followers) {
            held.addFollower(follower.aggregate());
            releaseFirst += held.isDue(follower.aggregate().key()) ? 2 : 0;
        }
        return new OfferedBatch(flowing, Map.of());
    }

    /** Releases the next page of held events. They carry the stream's latest offset, so that the stored offset never moves back. */
    private OfferedBatch release(SourceRecord position) throws SQLException {
        List<Aggregate> due = held.takeDue(KEYS_PER_PAGE);
        HoldLedger.Page page = ledger.release(due, ++step, position);
        page.emptied().forEach(held::remove);
        if (page.full()) {
            due.forEach(aggregate -> held.markDue(aggregate.key()));
        }
        releaseFirst -= Math.max(1, page.followers().size());
        List<SourceRecord> records = stepped(
                page.followers().stream().map(HoldLedger.Follower::record).toList());
        writtenStep = step;
        Map<Long, Arrival> released = new HashMap<>();
        for (int i = 0; i < records.size(); i++) {
            HoldLedger.Follower follower = page.followers().get(i);
            Arrival arrival = new Arrival(
                    records.get(i), reader.readHeld(records.get(i), follower.columns()), follower.aggregate());
            released.put(arrival.step(), arrival);
        }
        return new OfferedBatch(records, released);
    }

    private List<SourceRecord> stepped(List<SourceRecord> records) {
        LongSupplier version = session::version;
        return IdentityRecord.copiesOf(records, offset -> RecordOffset.stepped(offset, ++step, version));
    }

    private void maintain() throws SQLException {
        if (System.nanoTime() - checkedNanos < CHECK_NANOS) {
            return;
        }
        long committed = Math.min(committedStep, offeredStep);
        if (writtenStep > purgedStep && committed > purgedStep) {
            ledger.purge(committed);
            purgedStep = committed;
        }
        if (held.size() > 0) {
            ledger.applyDecisions().forEach(held::markDue);
        } else {
            session.close();
        }
        streamIdle = false;
        checkedNanos = System.nanoTime();
    }
}
