package io.outboxcdc.delivery.audit;

import io.outboxcdc.delivery.checkpoint.LogLoss;
import io.outboxcdc.delivery.checkpoint.LogPositions;
import io.outboxcdc.delivery.rule.Outcome;
import io.outboxcdc.delivery.rule.Route;
import io.outboxcdc.delivery.rule.Routes;
import io.outboxcdc.delivery.rule.Search;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.delivery.verify.Absences;
import io.outboxcdc.delivery.verify.VerifyOptions;
import io.outboxcdc.delivery.verify.WindowComparison;
import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import io.outboxcdc.pipeline.model.Destination;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Compares the rows of one window with Kafka, and stores the findings together with a new checkpoint.
 *
 * <p>A <em>window</em> has the rows of the transactions since the previous checkpoint, all of which the slots have confirmed.
 * Usually it omits the rows with a backdated creation time, and its checkpoint is then incomplete. A <em>sweep</em> is a window that
 * adds those rows, back to the last complete checkpoint. Each checkpoint has two sets of Kafka offsets: the records of later
 * transactions follow its {@code starts}, and the records that it has verified precede its {@code ends}.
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

    private sealed interface Result {}

    /** {@code stored} is the result of {@link #run}. */
    private record Finished(boolean stored) implements Result {}

    private record NeedsLongerSearch(Absences absences) implements Result {}

    /**
     * Compares the window, and reads further back in Kafka while records are absent. Returns false, and stores no checkpoint, if
     * Kafka has lost more verified records than {@code loss} covers, or another monitor has stored a checkpoint first.
     */
    boolean run() throws SQLException, InterruptedException {
        WindowRows rows = new WindowRows(store, scope, window, loss, routedSince);
        rows.assignReleased();
        LogPositions starts = store.starts(window.previous()).rewind(loss.lost(), loss.starts());
        Result result = new Attempt(/* exhaustive= */ false).run(rows, Search.from(starts::next));
        boolean addsBackdatedRows = window.sweep() && !window.previous().complete();
        if (result instanceof NeedsLongerSearch && addsBackdatedRows) {
            Search sinceLastComplete = Search.from(store.starts(window.lastComplete())::next);
            result = new Attempt(/* exhaustive= */ false).run(rows, sinceLastComplete);
        }
        if (result instanceof NeedsLongerSearch needs) {
            Search search = exhaustiveSearch(needs.absences(), starts);
            result = new Attempt(/* exhaustive= */ true).run(rows, search);
        }
        return result instanceof Finished finished && finished.stored();
    }

    /**
     * Searches the absent rows' topics from before those rows were created, or else in full, because an UPDATE or a table rewrite
     * gives a delivered row a new transaction id, but no new record. Other topics are searched only for the window.
     */
    private Search exhaustiveSearch(Absences absent, LogPositions starts) throws SQLException, InterruptedException {
        Set<String> topics = new HashSet<>(absent.topics());
        topics.addAll(options.topics().deadLetters());
        log.awaitTransactions(topic -> Destination.matches(topics, topic));
        Optional<Checkpoint> old = scope.hasServerTimes() ? window.beforeCreation(absent.oldest()) : Optional.empty();
        LogPositions beforeCreation = withoutTruncated(old.isPresent() ? store.starts(old.get()) : LogPositions.NONE);
        LogPositions beforeWindow = withoutTruncated(store.starts(window.beforeAllRows()));
        return new Search(
                range -> Destination.matches(topics, range.partition().topic())
                        ? beforeCreation.afterLastRecord(range)
                        : beforeWindow.afterLastRecord(range),
                window.previous().time(),
                starts::next);
    }

    /** A truncated partition is read from its start, because other records have taken the offsets of an older checkpoint. */
    private LogPositions withoutTruncated(LogPositions positions) throws SQLException, InterruptedException {
        LogPositions lost = positions.lostIn(
                log, log.ranges(options.topics(), positions.readTopics()::contains), options.topics(), Set.of());
        return positions.rewind(lost, LogPositions.NONE);
    }

    /** Compares the rows with the records of one search. Only the last, exhaustive attempt may store that a record is absent. */
    private final class Attempt {
        private final Routes routes = new Routes(options.tables(), options.topics(), log.topics(), log::isHidden);
        private final AuditFindings findings = new AuditFindings(store, scope);
        private final boolean exhaustive;
        /** Recognizes the records that have a row's id, but are too early to prove its delivery. */
        private final EarlierRecords earlier;

        private final LogPositions previousEnds;
        private final Map<TopicPartition, LogPositions.Entry> lastRead = new HashMap<>();

        /** The partitions whose latest batch had the previous checkpoint's last record, so that they need no check for a loss. */
        private final Set<TopicPartition> intact = new HashSet<>();

        Attempt(boolean exhaustive) throws SQLException {
            this.exhaustive = exhaustive;
            this.earlier = new EarlierRecords(store, scope, options.topics(), window, exhaustive);
            this.previousEnds = store.ends(window.previous()).rewind(loss.lost(), loss.ends());
        }

        Result run(WindowRows rows, Search search) throws SQLException, InterruptedException {
            try (WindowComparison comparison = new WindowComparison(options, log, routes, search)) {
                long comparedAgain = rows.addTo(comparison, exhaustive);
                List<Route> openRoutes = findings.openRoutes(routes);
                List<Range> ranges = comparison.addRecords(
                        store.connection(),
                        window.end().xid(),
                        openRoutes,
                        previousEnds.readTopics(),
                        (range, batch) -> takeBatch(range, batch, openRoutes));
                // The new checkpoint certifies all earlier records, so Kafka must have lost none of them meanwhile.
                if (!previousEnds.lostIn(log, ranges, options.topics(), intact).isEmpty()) {
                    return new Finished(/* stored= */ false);
                }
                WindowComparison.Result result = comparison.evaluate(earlier.untraceable(), (finding, id, place) -> {});
                Absences absences = result.absences();
                boolean hasAbsent = absences.count(Outcome.MISSING) + absences.count(Outcome.UNVERIFIED) > 0;
                if (hasAbsent && !exhaustive) {
                    return new NeedsLongerSearch(absences);
                }
                boolean hasDuplicates = result.duplicated() > 0 && duplicatesAreFindings();
                return new Finished(store.write(() -> {
                    if (!store.history().equals(window.history())) {
                        return false;
                    }
                    if (hasAbsent || absences.held() > 0 || hasDuplicates) {
                        FindingWriter writer = new FindingWriter(store, hasDuplicates);
                        comparison.evaluate(earlier.untraceable(), writer);
                        writer.flush();
                    }
                    findings.prune();
                    if (!window.isEmpty()) {
                        Checkpoint next = window.nextCheckpoint(result.rows() - comparedAgain, absences);
                        String doubt = String.join(", ", absences.reasons(Outcome.NOT_AUDITABLE));
                        store.add(next, /* starts= */ previousEnds, previousEnds.advance(ranges, lastRead), doubt);
                    }
                    return true;
                }));
            }
        }

        /**
         * Notes how far a partition was read, and returns the records that can prove a delivery. It also clears the open findings
         * whose events have arrived. That is committed at once, however the attempt ends.
         */
        private List<ConsumerRecord<byte[], byte[]>> takeBatch(
                Range range, List<ConsumerRecord<byte[], byte[]>> batch, List<Route> openRoutes) throws SQLException {
            lastRead.put(range.partition(), LogPositions.Entry.after(batch.get(batch.size() - 1)));
            // An earlier batch proves nothing, because the log may be truncated between fetches.
            intact.remove(range.partition());
            if (previousEnds.hasLastRecordIn(range, batch)) {
                intact.add(range.partition());
            }
            List<ConsumerRecord<byte[], byte[]>> proofs = earlier.removeFrom(range, batch);
            long firstNew = previousEnds.afterLastRecord(range);
            findings.clear(openRoutes, options.topics(), proofs.stream().filter(each -> each.offset() >= firstNew));
            return proofs;
        }

        /** A duplicate is a finding only if the pipeline forbids it, and neither a change of routing nor a repair explains it. */
        private boolean duplicatesAreFindings() throws SQLException {
            // A longer search, which a loss causes too, can find the intended duplicates of old repairs.
            if (exhaustive || !loss.isEmpty() || !scope.forbidsDuplicates()) {
                return false;
            }
            Checkpoint since = window.beforeAllRows();
            return since.xid() >= routedSince && !findings.wasRepairedSince(since.time());
        }
    }
}
