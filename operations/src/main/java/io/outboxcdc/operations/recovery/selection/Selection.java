package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.checkpoint.Checkpoints;
import io.outboxcdc.delivery.rule.Rewind;
import io.outboxcdc.delivery.table.UnfinishedList;
import io.outboxcdc.delivery.verify.FindingSink;
import io.outboxcdc.delivery.verify.Focus;
import io.outboxcdc.delivery.verify.Verification;
import io.outboxcdc.delivery.verify.VerifyOptions;
import io.outboxcdc.delivery.verify.VerifyResult;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.PassedTransactions;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Finds the outbox rows that a recovery must publish again. The recovery {@linkplain #compare compares} the outbox with Kafka, gets
 * the {@link MissingEvents} from the result, publishes them, and {@linkplain #verify verifies} their delivery.
 *
 * <p>The methods work in any order, and can be repeated. What has been read is kept in the search and in temporary tables, so a
 * database session has one selection at a time. One thread calls it, with the connection in auto-commit mode.
 */
public final class Selection {
    private final RowSearch search;
    private final PriorEvidence prior;

    /** {@code prior} is what the audit and earlier recoveries already tell about delivery. */
    public Selection(SelectionScope scope, RecoveryKafka kafka, PriorEvidence prior)
            throws SQLException, InterruptedException {
        this.search = new RowSearch(scope, kafka, prior);
        this.prior = prior;
    }

    /** For a replay without access to Kafka, in which no row has a record. */
    public static MissingEvents withoutKafka(SelectionScope scope) throws SQLException {
        new EvidenceTables(scope.connection()).create();
        return new MissingEvents(scope, Optional.empty(), RemovedRecords.NONE);
    }

    /**
     * Compares the outbox with Kafka. Each call reads Kafka again, but reuses an earlier scan of the outbox where it can.
     *
     * @param passed the transactions that the connector's offset has passed, whose events are not missing if Kafka has removed them
     */
    public Compared compare(Optional<PassedEvidence> passed) throws SQLException, InterruptedException {
        search.relyOn(passed.isPresent() ? PassedRange.of(search.scope(), passed.get()) : Optional.empty());
        List<String> topics = search.compare();
        long deletedFromEarlierList = new DeletedRows(search.scope()).ofList(prior);
        return new Compared(search, topics, deletedFromEarlierList);
    }

    /** The audit's checkpoints that are still valid. A comparison starts from the latest of them. */
    public Checkpoints checkpoints() {
        return search.checkpoints();
    }

    /** Whether {@link #verifyAffected} is less work than {@link #verify}. */
    public boolean savesWork() {
        return search.savesWork();
    }

    /** Compares all rows with Kafka. */
    public VerifyResult verify(VerifyOptions options, FindingSink findings) throws InterruptedException {
        return verification(options, findings).run();
    }

    /** Compares only the rows whose delivery is still in doubt, or all rows if none can be left out. */
    public VerifyResult verifyAffected(VerifyOptions options, FindingSink findings)
            throws SQLException, InterruptedException {
        Optional<Focus> focus = search.focusOnAffected();
        return focus.isPresent()
                ? verification(options, findings).runOnRest(search.scope().connection(), focus.get())
                : verify(options, findings);
    }

    private Verification verification(VerifyOptions options, FindingSink findings) {
        boolean ignoreCheckpoints = !search.trustsCheckpoints();
        return new Verification(options, search.progress(), findings, ignoreCheckpoints);
    }

    /**
     * What is known about delivery before Kafka is read.
     *
     * @param usesCheckpoints whether to leave out what the audit has verified
     * @param list the list of an earlier recovery, whose unpublished events nothing but a record excuses
     * @param position how far the connector has published a list
     */
    public record PriorEvidence(
            boolean usesCheckpoints,
            Optional<UnfinishedList> list,
            Optional<ListPosition> position,
            Optional<Rewind> rewind) {
        public static final PriorEvidence NONE =
                new PriorEvidence(false, Optional.empty(), Optional.empty(), Optional.empty());
        public static final PriorEvidence CHECKPOINTS =
                new PriorEvidence(true, Optional.empty(), Optional.empty(), Optional.empty());

        Optional<String> listedIds() {
            return list.map(unfinished -> unfinished.unpublishedIds(position));
        }
    }

    /**
     * The transactions that the connector's offset covers, in WAL that this server has.
     *
     * @param promoted whether the server has left the offset's timeline since
     */
    public record PassedEvidence(PassedTransactions transactions, boolean promoted) {}

    /**
     * An outbox that has been compared with Kafka. Its methods need auto-commit mode. Not thread-safe.
     *
     * @param topics the event topics that were read
     * @param deletedFromList how many events of an earlier, unfinished list have neither a row nor a record
     */
    public record Compared(RowSearch search, List<String> topics, long deletedFromList) {

        /** Reads what the connector has delivered since. Returns false if the comparison must be repeated, because Kafka lost records. */
        public boolean readNewRecords() throws SQLException, InterruptedException {
            return search.readNewRecords();
        }

        /** Reads what Kafka has removed from the topics, if the policy depends on that. */
        public MissingEvents missingEvents(AbsencePolicy policy) throws SQLException, InterruptedException {
            return new MissingEvents(
                    search.scope(),
                    Optional.of(search),
                    search.absenceEvidence().under(policy));
        }
    }
}
