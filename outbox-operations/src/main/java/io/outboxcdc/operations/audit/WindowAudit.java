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
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Compares one confirmed window, and stores its findings together with its checkpoint.
 *
 * @param routedSince see {@link AuditStore#routedSince}
 */
record WindowAudit(
        AuditStore store, AuditScope scope, VerifyOptions options, TopicLog log, Window window, long routedSince) {

    /** Stores nothing if Kafka has lost the window's start meanwhile, or another monitor was faster. */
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

    /** If records are absent and the search is not {@code exhaustive}, stores nothing and returns the time of the oldest row. */
    private Optional<Instant> attempt(List<Rows> rows, Search search, boolean exhaustive)
            throws SQLException, InterruptedException {
        AuditFindings findings = new AuditFindings(store, scope.ids());
        RedrivenLetters redriven = new RedrivenLetters(store.connection(), scope.ids(), options.topics(), window);
        boolean hasMissing = findings.hasMissing();
        Checkpoint previous = window.start();
        LogPositions before = store.ends(previous);
        Map<TopicPartition, LogPositions.Entry> read = new HashMap<>();
        try (WindowComparison comparison = new WindowComparison(options, log)) {
            WindowComparison.Result result = comparison.run(store.connection(), rows, search, batch -> {
                ConsumerRecord<?, ?> last = batch.get(batch.size() - 1);
                read.put(new TopicPartition(last.topic(), last.partition()), LogPositions.Entry.after(last));
                List<ConsumerRecord<byte[], byte[]>> current = redriven.removeFrom(batch);
                if (hasMissing) {
                    findings.clear(current);
                }
                return current;
            });
            if (result.missing() > 0 && !exhaustive) {
                return Optional.of(result.oldest());
            }
            // The new positions vouch for all earlier records, so the old ones must have held until these were read.
            if (!before.holdIn(log, comparison.ranges(), options.topics())) {
                return Optional.empty();
            }
            Checkpoint first = window.sweep() ? window.lastComplete() : previous;
            // An exhaustive search can find the intended duplicates of old repairs.
            boolean duplicates = result.duplicated() > 0
                    && scope.forbidsDuplicates()
                    && first.xid() >= routedSince
                    && !findings.wasRepairedSince(
                            exhaustive && result.oldest().isBefore(first.time()) ? result.oldest() : first.time());
            Checkpoint next = new Checkpoint(
                    window.end().xid(),
                    window.end().time(),
                    window.sweep(),
                    previous.verified() + result.verified(),
                    previous.unverified() + result.unverified(),
                    previous.missing() + result.missing() + result.held());
            store.write(() -> {
                boolean current = store.history().equals(window.history());
                if (current) {
                    if (result.missing() > 0 || result.held() > 0 || duplicates) {
                        findings.add(comparison, duplicates, result.held() > 0);
                    }
                    findings.prune();
                    store.add(next, before, before.advance(comparison.ranges(), read), result.doubt());
                }
                return current;
            });
            return Optional.empty();
        }
    }
}
