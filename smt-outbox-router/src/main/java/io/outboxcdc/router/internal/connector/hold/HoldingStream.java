package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.offset.IdentityRecord;
import io.outboxcdc.router.internal.connector.offset.RecordOffset;
import io.outboxcdc.router.internal.smt.config.RouterOption;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.decode.ChangeReader;
import io.outboxcdc.router.internal.smt.decode.Envelope;
import io.outboxcdc.router.internal.smt.decode.SourceCatalog;
import io.outboxcdc.router.internal.smt.route.Verdict;
import io.outboxcdc.router.internal.smt.route.WholeCopyRule;
import io.outboxcdc.sql.internal.task.HoldPosition;
import io.outboxcdc.sql.internal.task.TaskCode;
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
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Diverts the later events (<i>followers</i>) of an aggregate that has a dead letter from one replication stream to the
 * {@link HoldLedger}, and merges released ones back in. A hold ends when the operator resolves its dead letter, or <i>redrives</i> it,
 * which inserts the event again. Followers queue by <i>key</i>, a digest of the aggregate id that several aggregate types can share.
 * A key is <i>due</i> if it may have followers that are ready for release.
 *
 * <p>Each offset and each ledger change gets a rising number, its <i>step</i>, by which {@link HoldStartup} undoes what Kafka did
 * not commit. Each offset also has the ledger's <i>version</i>, which every {@link HoldSession#write} increments, and which reveals
 * a write that a database failover has lost.
 *
 * <p>Polls alternate between reading and releasing, so that neither starves the other. After each read, {@link ReleaseTurn} allows
 * one page of releases, and more if the stream is idle or the queues that are being released have grown.
 *
 * <p>The task's thread calls {@link #poll}, then {@link #hold} for each dead letter of that batch, and then {@link #store}. Only
 * {@link #committed} may be called by another thread.
 */
final class HoldingStream {

    private static final long CHECK_NANOS = Duration.ofSeconds(1).toNanos();

    /** A command that discards a queue of invalid events makes each decision only once the previous one has been applied. */
    private static final long CHECK_AFTER_DECISION_NANOS = Duration.ofMillis(50).toNanos();

    private static final int KEYS_PER_PAGE = 200;

    private final ChangeReader reader;
    private final Predicate<SourceRecord> routerInput;
    private final int maxHeld;
    private final HoldSession session;
    private final HoldLedger ledger;
    private final HeldAggregates held;
    private final HoldSteps steps;
    private final ReleaseTurn releaseTurn = new ReleaseTurn();
    private final List<HoldLedger.Letter> unstoredLetters = new ArrayList<>();
    private final List<Arrival> unstoredFollowers = new ArrayList<>();
    private OfferedBatch batch = OfferedBatch.ofStream(List.of());
    private @Nullable SourceRecord lastRead; // released events borrow its offset, so none is released before a read
    private @Nullable SQLException failureForNextPoll;
    private long checkedNanos = System.nanoTime();
    private long decidedNanos = checkedNanos - CHECK_NANOS;

    HoldingStream(
            Settings router,
            Predicate<SourceRecord> routerInput,
            SourceCatalog catalog,
            HoldSession session,
            HoldStartup.Result start) {
        this.session = session;
        this.routerInput = routerInput;
        reader = new ChangeReader(router, catalog);
        maxHeld = router.maxHeldAggregates();
        ledger = new HoldLedger(session, new StoredSchemas(session, router.columns()));

        held = start.held();
        steps = new HoldSteps(start.firstStep(), start.committedStep());
    }

    /** Returns the postponed rest of the previous batch, or else a page of released followers or the stream's next records. */
    List<SourceRecord> poll(TaskHolds.Source source) throws SQLException, InterruptedException {
        if (failureForNextPoll != null) {
            throw failureForNextPoll;
        }
        batch = batch.postponed();
        if (batch.records().isEmpty()) {
            checkLedgerPeriodically();
            batch = releaseTurn.mayRelease() && held.anyDue() && lastRead != null
                    ? release(lastRead)
                    : divert(source.read());
            steps.markOffered(); // sentPosition and the purge count only the steps of polls that succeeded
        }
        return batch.records();
    }

    /**
     * Purges the steps that Kafka has committed, and applies the operator's decisions on dead letters. It purges only if
     * {@link HoldSteps#markWritten} has noted a step that changed the ledger since the last purge.
     */
    private void checkLedgerPeriodically() throws SQLException {
        long now = System.nanoTime();
        if (now - checkedNanos < (now - decidedNanos < CHECK_NANOS ? CHECK_AFTER_DECISION_NANOS : CHECK_NANOS)) {
            return;
        }
        OptionalLong committed = steps.purgeable();
        if (committed.isPresent()) {
            ledger.purge(committed.getAsLong());
            steps.purged(committed.getAsLong());
        }
        if (held.size() > 0) {
            List<UUID> decidedKeys = new HoldDecisions(session).applyAndCommit();
            decidedKeys.forEach(held::markDue);
            if (!decidedKeys.isEmpty()) {
                decidedNanos = now;
            }
        } else {
            session.close(); // it reconnects on demand
        }
        releaseTurn.endIdle();
        checkedNanos = System.nanoTime();
    }

    /** Moves the followers among these records to the ledger, and returns the other records. */
    private OfferedBatch divert(List<SourceRecord> read) throws SQLException {
        releaseTurn.read(read.stream().anyMatch(record -> Envelope.isChange(record.valueSchema())));
        for (SourceRecord record : read) {
            if (record.sourceOffset() != null) {
                lastRead = record;
            }
        }
        List<SourceRecord> records = assignSteps(read);
        if (held.size() == 0) {
            return OfferedBatch.ofStream(records);
        }
        List<SourceRecord> flowing = new ArrayList<>();
        List<Arrival> followers = new ArrayList<>();
        for (SourceRecord record : records) {
            arrival(record)
                    .filter(arrival -> held.contains(arrival.aggregate().key()))
                    .ifPresentOrElse(followers::add, () -> flowing.add(record));
        }
        if (!followers.isEmpty()) {
            List<UUID> redrivenKeys = ledger.append(List.of(), followers);
            redrivenKeys.forEach(held::markDue);
            steps.markWritten();
        }
        for (Arrival follower : followers) {
            held.addFollower(follower.aggregate());
            if (held.isDue(follower.aggregate().key())) {
                releaseTurn.queueGrew();
            }
        }
        return OfferedBatch.ofStream(flowing);
    }

    /** Releases the next page of held events. They carry the stream's latest offset, so that the stored offset never moves back. */
    private OfferedBatch release(SourceRecord offsetSource) throws SQLException {
        List<Aggregate> due = held.takeDue(KEYS_PER_PAGE);
        // Takes a new step, at which redrives replace their dead letters. The ledger gives the nth released event the
        // step redriveStep + n. So does assignSteps below, provided that no step is taken in between.
        long redriveStep = steps.next();
        HoldLedger.Page page = ledger.release(due, redriveStep, offsetSource);
        page.emptied().forEach(held::remove);
        if (page.full()) {
            due.forEach(aggregate -> held.markDue(aggregate.key()));
        }
        releaseTurn.released(page.followers().size());
        List<SourceRecord> records = assignSteps(
                page.followers().stream().map(HoldLedger.Follower::record).toList());
        steps.markWritten();
        Map<Long, Arrival> released = new HashMap<>();
        for (int i = 0; i < records.size(); i++) {
            HoldLedger.Follower follower = page.followers().get(i);
            if (!routerInput.test(follower.record())) {
                throw new ConnectException(TaskCode.HOLD_UNSUPPORTED.message("Held events need a router whose predicate"
                        + " accepts the topic " + follower.record().topic() + ". Nothing is lost."));
            }
            Arrival arrival = new Arrival(
                    records.get(i), reader.readHeld(records.get(i), follower.columns()), follower.aggregate());
            released.put(arrival.step(), arrival);
        }
        return new OfferedBatch(records, released);
    }

    private List<SourceRecord> assignSteps(List<SourceRecord> records) {
        LongSupplier version = session::version; // read when the offset is stored, possibly by another thread
        return IdentityRecord.copiesOf(records, offset -> RecordOffset.stepped(offset, steps.next(), version));
    }

    OfferedBatch batch() {
        return batch;
    }

    /** Holds a dead letter's aggregate in memory, unless the limit of held aggregates postpones the dead letter. */
    void hold(SourceRecord record, Verdict.DeadLetter verdict) {
        // A released event stays in its queue even if the key column has changed since.
        Optional<Aggregate> aggregate =
                batch.findReleased(record).map(Arrival::aggregate).or(() -> Aggregate.of(verdict.event()));
        if (aggregate.isEmpty()) {
            return;
        }
        Arrival letter = new Arrival(record, verdict.event(), aggregate.get());
        boolean overLimit =
                held.size() >= maxHeld && !held.contains(letter.aggregate().key());
        switch (batch.admission(letter.step(), overLimit)) {
            case SEND -> {
                List<Arrival> followers = batch.holdFollowersOf(letter, this::arrival);
                held.add(letter.aggregate());
                followers.forEach(follower -> held.addFollower(follower.aggregate()));
                unstoredLetters.add(new HoldLedger.Letter(letter, verdict.reason()));
                unstoredFollowers.addAll(followers);
            }
            case POSTPONE -> batch.postponeFrom(letter.step());
            case FAIL ->
                throw new ConnectException(TaskCode.HOLD_LIMIT.message(held.size()
                        + " aggregates are held, and another event is invalid (" + verdict.reason()
                        + "). Nothing is lost. Raise the router's " + RouterOption.MAX_HELD.key
                        + ", then run outboxctl deadletters list."));
        }
    }

    /** Commits the new holds together with the kept rows of {@code letters}. After a failure, it postpones the batch from {@code first} on. */
    void store(SourceRecord first, List<WholeCopyRule> letters, KeptRowWriter rows) {
        if (unstoredLetters.isEmpty()) {
            rows.keep(letters);
            return;
        }
        rows.keepWith(session, letters);
        try {
            if (batch.isReleasedPage()) {
                ledger.holdAgain(unstoredLetters, unstoredFollowers);
                // A follower may be a redrive, or of another aggregate type.
                unstoredLetters.forEach(
                        letter -> held.markDue(letter.arrival().aggregate().key()));
            } else {
                ledger.append(unstoredLetters, unstoredFollowers).forEach(held::markDue);
            }
            steps.markWritten();
        } catch (SQLException e) {
            // Only a failed poll makes Debezium restart the stream. A new instance reads the records again.
            failureForNextPoll = e;
            batch.postponeFrom(RecordOffset.stepOf(first));
        }
        unstoredLetters.clear();
        unstoredFollowers.clear();
    }

    private Optional<Arrival> arrival(SourceRecord record) {
        return routerInput.test(record) ? Arrival.of(record, reader) : Optional.empty();
    }

    /** The position up to which every record was sent or is in the ledger. The task's thread asks when it reconnects. */
    HoldPosition sentPosition() {
        return new HoldPosition(batch.lastSendable(steps.lastOffered()), session.version());
    }

    void committed(HoldPosition position) {
        steps.committed(position.step());
    }

    void close() {
        session.close();
    }
}
