package io.outboxcdc.operations.audit;

import io.outboxcdc.operations.checkpoint.LogPositions;
import io.outboxcdc.operations.topic.TopicLog;
import io.outboxcdc.operations.verify.VerifyOptions;
import io.outboxcdc.operations.verify.WindowComparison;
import io.outboxcdc.operations.verify.WindowComparison.Rows;
import io.outboxcdc.operations.verify.WindowComparison.Search;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Compares one confirmed window, and stores its findings together with its checkpoint.
 *
 * @param routedSince see {@link AuditStore#routedSince}
 */
record WindowAudit(
        AuditStore store, AuditScope scope, VerifyOptions options, TopicLog log, Window window, long routedSince) {

    /**
     * Compares the window, and reads further back in Kafka if records are absent. Stores nothing if Kafka has meanwhile lost
     * records of the previous checkpoint, or another monitor has stored a checkpoint first.
     */
    void run() throws SQLException, InterruptedException {
        LogPositions starts = store.starts(window.start());
        List<Rows> rows = new ArrayList<>(new ReleasedEvents(store, scope, window).rows(routedSince));
        scope.tables().forEach(table -> rows.add(window.rows(table, routedSince)));
        Optional<Instant> absent = attempt(rows, Search.from(starts::next), false);
        if (absent.isPresent() && window.sweep() && !window.start().complete()) {
            absent = attempt(rows, Search.from(store.starts(window.lastComplete())::next), false);
        }
        if (absent.isPresent()) {
            // An UPDATE or a table rewrite gives a delivered row a new transaction id, but no new record.
            Optional<Checkpoint> earlier =
                    absent.filter(time -> scope.hasServerTimes()).flatMap(window::before);
            LogPositions positions = earlier.isPresent() ? store.starts(earlier.get()) : LogPositions.NONE;
            Instant recent = scope.hasServerTimes() ? window.start().time() : Instant.MAX;
            attempt(rows, new Search(positions::afterLastRecord, recent, starts::next), true);
        }
    }

    /**
     * Compares the rows with the records of {@code search}, and stores the result. If records are absent and the search is not
     * {@code exhaustive}, stores nothing and returns the time of the oldest row.
     */
    private Optional<Instant> attempt(List<Rows> rows, Search search, boolean exhaustive)
            throws SQLException, InterruptedException {
        AuditFindings findings = new AuditFindings(store, scope);
        RedrivenLetters redriven = new RedrivenLetters(store.connection(), scope.ids(), options.topics(), window);
        SupersededRecords superseded =
                new SupersededRecords(store.connection(), scope, options.topics(), window, exhaustive);
        boolean hasMissing = findings.hasMissing();
        Checkpoint previous = window.start();
        LogPositions before = store.ends(previous);
        Checkpoint first = window.first();
        LogPositions starts = exhaustive ? store.starts(previous) : LogPositions.NONE;
        LogPositions firstStarts = exhaustive ? store.starts(first) : LogPositions.NONE;
        Map<TopicPartition, LogPositions.Entry> read = new HashMap<>();
        Set<TopicPartition> intact = new HashSet<>();
        try (WindowComparison comparison = new WindowComparison(options, log)) {
            WindowComparison.Result result = comparison.run(store.connection(), rows, search, (range, batch) -> {
                ConsumerRecord<?, ?> last = batch.get(batch.size() - 1);
                read.put(range.partition(), LogPositions.Entry.after(last));
                // Only a partition's latest batch can show it intact, because the log may be truncated between fetches.
                intact.remove(range.partition());
                if (before.hasLastRecordIn(range, batch)) {
                    intact.add(range.partition());
                }
                List<ConsumerRecord<byte[], byte[]>> current = superseded.removeFrom(
                        redriven.removeFrom(batch), starts.afterLastRecord(range), firstStarts.afterLastRecord(range));
                if (hasMissing) {
                    long unread = before.afterLastRecord(range);
                    findings.clear(current.stream()
                            .filter(record -> record.offset() >= unread)
                            .toList());
                }
                return current;
            });
            // The new positions certify all earlier records, so check that Kafka lost none of those during the
            // comparison.
            if (!before.holdIn(log, comparison.ranges(), options.topics(), intact)) {
                return Optional.empty();
            }
            if (result.missing() > 0 && !exhaustive) {
                return Optional.of(result.oldest());
            }
            // An exhaustive search can find the intended duplicates of old repairs.
            boolean duplicates = result.duplicated() > 0
                    && scope.forbidsDuplicates()
                    && first.xid() >= routedSince
                    && !findings.wasRepairedSince(
                            exhaustive && result.oldest().isBefore(first.time()) ? result.oldest() : first.time());
            long uncertain = Math.min(superseded.uncertain(), result.verified());
            String doubt = uncertain > 0 && result.doubt().isEmpty()
                    ? "dead-lettered rows were updated or reinserted"
                    : result.doubt();
            Checkpoint next = new Checkpoint(
                    window.end().xid(),
                    window.end().time(),
                    window.sweep(),
                    previous.verified() + result.verified() - uncertain,
                    previous.unverified() + result.unverified() + uncertain,
                    previous.missing() + result.missing() + result.held());
            store.write(() -> {
                boolean current = store.history().equals(window.history());
                if (current) {
                    if (result.missing() > 0 || result.held() > 0 || duplicates) {
                        findings.add(comparison, duplicates, result.held() > 0);
                    }
                    findings.prune();
                    store.add(next, before, before.advance(comparison.ranges(), read), doubt);
                }
                return current;
            });
            return Optional.empty();
        }
    }
}
