package io.outboxcdc.operations.internal.selection;

import io.outboxcdc.operations.checkpoint.Checkpoints;
import io.outboxcdc.operations.verify.FindingSink;
import io.outboxcdc.operations.verify.Focus;
import io.outboxcdc.operations.verify.Verification;
import io.outboxcdc.operations.verify.VerifyOptions;
import io.outboxcdc.operations.verify.VerifyResult;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * The entry point. A recovery {@linkplain #compare compares} the outbox with Kafka, gets the {@link MissingEvents} from the result,
 * and {@linkplain #verify verifies} their delivery. A session has one selection at a time. Not thread-safe.
 */
public final class Selection {
    private final RowSearch search;
    private final PriorEvidence prior;

    /** Needs a connection in auto-commit mode, as do the other methods. */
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

    /** Reads Kafka, and the outbox unless that has been done. {@code passed} excuses the records that Kafka has removed. */
    public Compared compare(Optional<PassedEvidence> passed) throws SQLException, InterruptedException {
        search.relyOn(passed.isPresent() ? PassedRange.of(search.scope(), passed.get()) : Optional.empty());
        List<String> topics = search.compare();
        return new Compared(search, topics, new DeletedRows(search.scope()).ofList(prior));
    }

    /** The usable checkpoints. The comparison starts from the last one. */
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

    /** Compares only the rows whose delivery the selection has not established. */
    public VerifyResult verifyAffected(VerifyOptions options, FindingSink findings)
            throws SQLException, InterruptedException {
        Optional<Focus> rest = search.rest();
        return rest.isPresent()
                ? verification(options, findings).runOnRest(search.scope().connection(), rest.get())
                : verify(options, findings);
    }

    private Verification verification(VerifyOptions options, FindingSink findings) {
        return new Verification(options, search.progress(), findings, !search.trustsCheckpoints());
    }
}
