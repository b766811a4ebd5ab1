package io.outboxcdc.delivery.audit;

import io.outboxcdc.delivery.audit.WindowSearch.Result;
import io.outboxcdc.delivery.checkpoint.LogLoss;
import io.outboxcdc.delivery.checkpoint.LogPositions;
import io.outboxcdc.delivery.rule.Outcome;
import io.outboxcdc.delivery.rule.Search;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.delivery.verify.Absences;
import io.outboxcdc.delivery.verify.VerifyOptions;
import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import io.outboxcdc.pipeline.model.Destination;

import java.sql.SQLException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * Compares the rows of one window with Kafka, and stores the findings together with a new checkpoint.
 *
 * <p>A <em>window</em> has the rows of the transactions since the previous checkpoint, all of which the slots have confirmed.
 * Usually it omits the rows with a backdated creation time, and its checkpoint is then incomplete. A <em>sweep</em> is a window that
 * adds those rows, back to the last complete checkpoint. {@link Window#beforeAllRows} is that checkpoint for a sweep, and otherwise
 * the previous one. Each checkpoint has two sets of Kafka offsets: the records of later transactions follow its {@code starts}, and
 * the records that it has verified precede its {@code ends}.
 *
 * <p>While a row has no record, the search widens, and the last search decides the findings:
 *
 * <ol>
 *   <li>{@code WINDOW} reads Kafka from the previous checkpoint.
 *   <li>{@code SWEEP}, only if the window adds backdated rows, reads from the last complete checkpoint.
 *   <li>{@code EXHAUSTIVE} reads the absent rows' topics from before those rows were created. Only it can report an absence.
 * </ol>
 *
 * <p>Only the thread that owns the store's connection calls it, once.
 *
 * @param loss the verified records that Kafka is known to have lost, if any. Their rows are compared again with the window, so that
 *     the new checkpoint covers what is left of them
 * @param routedSince the first transaction to which the connector's current routing is known to apply
 */
record WindowAudit(
        AuditStore store,
        AuditScope scope,
        VerifyOptions options,
        TopicLog log,
        Window window,
        LogLoss loss,
        long routedSince) {

    /**
     * Compares the window, and reads further back in Kafka while records are absent. Returns false, and stores no checkpoint, if
     * Kafka has lost more verified records than {@code loss} covers, or another monitor has stored a checkpoint first.
     */
    boolean run() throws SQLException, InterruptedException {
        // Held events that have been published since the last window are compared in this one.
        findings().assignReleased(window);
        WindowRows rows = new WindowRows(store, scope, window, loss, routedSince);
        // A partition that has lost records is read from the last complete checkpoint at which it is intact.
        LogPositions starts = store.starts(window.previous()).rewind(loss.lost(), loss.starts());
        SearchDepth depth = SearchDepth.WINDOW;
        Search offsets = Search.from(starts::next);
        while (true) {
            Result result;
            try (WindowSearch search = new WindowSearch(this, depth, offsets)) {
                Optional<Result> compared = search.compare(rows);
                if (compared.isEmpty()) {
                    return false; // Kafka has lost more verified records
                }
                result = compared.get();
                Optional<SearchDepth> wider = depth.next(result.hasAbsentRows(), window.addsBackdatedRows());
                if (wider.isEmpty()) {
                    return save(search, result, result.duplicated() > 0 && duplicatesAreFindings(depth));
                }
                depth = wider.get();
            }
            offsets = depth == SearchDepth.SWEEP
                    ? Search.from(store.starts(window.lastComplete())::next)
                    : exhaustiveSearch(result.absences(), starts);
        }
    }

    AuditFindings findings() {
        return new AuditFindings(store, scope);
    }

    /**
     * Searches the absent rows' topics from before those rows were created, or else in full, because an UPDATE or a table rewrite
     * gives a delivered row a new transaction id, but no new record. Other topics are searched only for the window.
     */
    private Search exhaustiveSearch(Absences absent, LogPositions starts) throws SQLException, InterruptedException {
        Set<String> topics = new HashSet<>(absent.topics());
        topics.addAll(options.topics().deadLetters());
        log.awaitTransactions(topic -> Destination.matches(topics, topic));
        // A row's creation time bounds the search only if the database set it.
        Optional<Checkpoint> old = scope.hasServerTimes() ? window.beforeCreation(absent.oldest()) : Optional.empty();
        LogPositions beforeCreation = withoutTruncated(old.isPresent() ? store.starts(old.get()) : LogPositions.NONE);
        LogPositions beforeWindow = withoutTruncated(store.starts(window.beforeAllRows()));
        ToLongFunction<Range> firstOffsetToRead =
                range -> Destination.matches(topics, range.partition().topic())
                        ? beforeCreation.afterLastRecord(range)
                        : beforeWindow.afterLastRecord(range);
        // Rows created after the previous checkpoint have their records after its offsets. So if Kafka has removed
        // only earlier records, expiry does not excuse the absence of such a row.
        return new Search(
                firstOffsetToRead,
                /* checkpointTime= */ window.previous().time(),
                /* checkpointOffset= */ starts::next);
    }

    /** A truncated partition is read from its start, because other records have taken the offsets of an older checkpoint. */
    private LogPositions withoutTruncated(LogPositions positions) throws SQLException, InterruptedException {
        LogPositions lost = positions.lostIn(
                log, log.ranges(options.topics(), positions.readTopics()::contains), options.topics(), Set.of());
        return positions.rewind(lost, /* earlier= */ LogPositions.NONE); // drops the positions of those partitions
    }

    /** Stores the findings and the checkpoint in one transaction, unless another monitor was first. */
    private boolean save(WindowSearch search, Result result, boolean withDuplicates) throws SQLException {
        Absences absences = result.absences();
        return store.write(() -> {
            if (!store.history().equals(window.history())) {
                return false;
            }
            if (result.hasAbsentRows() || absences.held() > 0 || withDuplicates) {
                FindingWriter writer = new FindingWriter(store, withDuplicates);
                search.report(writer);
                writer.flush();
            }
            findings().prune();
            if (!window.isEmpty()) {
                String doubt = String.join(", ", absences.reasons(Outcome.NOT_AUDITABLE));
                store.add(window.nextCheckpoint(result.newRows(), absences), result.starts(), result.ends(), doubt);
            }
            return true;
        });
    }

    /** A duplicate is a finding only if the pipeline forbids it, and neither a change of routing nor a repair explains it. */
    private boolean duplicatesAreFindings(SearchDepth depth) throws SQLException {
        // A longer search, which a loss causes too, can find the intended duplicates of old repairs.
        if (depth == SearchDepth.EXHAUSTIVE || !loss.isEmpty() || !scope.forbidsDuplicates()) {
            return false;
        }
        Checkpoint since = window.beforeAllRows();
        return since.xid() >= routedSince && !findings().wasRepairedSince(since.time());
    }
}
