package io.outboxcdc.operations.audit;

import io.outboxcdc.admin.kafka.TopicScanner.Range;
import io.outboxcdc.admin.model.Destination;
import io.outboxcdc.operations.checkpoint.AuditEvidence;
import io.outboxcdc.operations.checkpoint.LogLoss;
import io.outboxcdc.operations.checkpoint.LogPositions;
import io.outboxcdc.operations.delivery.Fact;
import io.outboxcdc.operations.delivery.Outcome;
import io.outboxcdc.operations.delivery.Route;
import io.outboxcdc.operations.delivery.Routes;
import io.outboxcdc.operations.delivery.Search;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.table.ReplayCount;
import io.outboxcdc.operations.table.Transactions;
import io.outboxcdc.operations.topic.TopicLog;
import io.outboxcdc.operations.verify.Absences;
import io.outboxcdc.operations.verify.VerifyOptions;
import io.outboxcdc.operations.verify.WindowComparison;
import io.outboxcdc.operations.verify.WindowComparison.Rows;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Compares one confirmed window, and stores its findings together with its checkpoint.
 *
 * @param loss its rows are compared again, in the same pass, so that the new checkpoint covers what is left of them
 * @param routedSince see {@link AuditStore#routedSince}
 */
record WindowAudit(
        AuditStore store,
        AuditScope scope,
        VerifyOptions options,
        TopicLog log,
        Window window,
        LogLoss loss,
        long routedSince) {

    /** The end of one attempt. {@code absent} is present if a longer search is needed. */
    private record Attempt(boolean stored, Optional<Absences> absent) {}

    /**
     * Compares the window, and reads further back in Kafka if records are absent. Returns false, and stores nothing, if Kafka has
     * lost more records of the previous checkpoint than {@code loss} covers, or another monitor has stored a checkpoint first.
     */
    boolean run() throws SQLException, InterruptedException {
        ReleasedEvents released = new ReleasedEvents(store, scope, window);
        released.assign();
        LogPositions starts = store.starts(window.start()).rewind(loss.lost(), loss.starts());
        Attempt attempt = attempt(released, Search.from(starts::next), false);
        if (attempt.absent().isPresent() && window.sweep() && !window.start().complete()) {
            attempt = attempt(released, Search.from(store.starts(window.lastComplete())::next), false);
        }
        if (attempt.absent().isPresent()) {
            attempt = attempt(released, exhaustiveSearch(attempt.absent().get(), starts), true);
        }
        return attempt.stored();
    }

    /** An UPDATE or a table rewrite gives a delivered row a new transaction id, but no new record. */
    private Search exhaustiveSearch(Absences absent, LogPositions starts) throws SQLException, InterruptedException {
        Set<String> topics = new HashSet<>(absent.topics());
        topics.addAll(options.topics().deadLetters());
        log.awaitTransactions(topic -> Destination.matches(topics, topic));
        Optional<Checkpoint> earlier = scope.hasServerTimes() ? window.before(absent.oldest()) : Optional.empty();
        LogPositions far = intact(earlier.isPresent() ? store.starts(earlier.get()) : LogPositions.NONE);
        LogPositions near = intact(store.starts(window.first()));
        return new Search(
                range -> (Destination.matches(topics, range.partition().topic()) ? far : near).afterLastRecord(range),
                window.start().time(),
                starts::next);
    }

    /** After a truncation, other records have taken the offsets of an older checkpoint. */
    private LogPositions intact(LogPositions positions) throws SQLException, InterruptedException {
        LogPositions lost = positions.lostIn(
                log, log.ranges(options.topics(), positions.readTopics()::contains), options.topics(), Set.of());
        return positions.rewind(lost, LogPositions.NONE);
    }

    /** Compares the rows with the records of {@code search}. Only an {@code exhaustive} search stores that one is absent. */
    private Attempt attempt(ReleasedEvents released, Search search, boolean exhaustive)
            throws SQLException, InterruptedException {
        Connection connection = store.connection();
        Routes routes = new Routes(options.tables(), options.topics(), log.topics(), log::isHidden);
        AuditFindings findings = new AuditFindings(store, scope);
        EarlierRecords earlier = new EarlierRecords(store, scope, options.topics(), window, exhaustive);
        LogPositions before = store.ends(window.start()).rewind(loss.lost(), loss.ends());
        Map<TopicPartition, LogPositions.Entry> read = new HashMap<>();
        Set<TopicPartition> intact = new HashSet<>();
        try (WindowComparison comparison = new WindowComparison(options, log, routes, search)) {
            long again = addRows(comparison, released, exhaustive);
            List<Route> open = findings.openRoutes(routes);
            List<Range> ranges =
                    comparison.addRecords(connection, window.end().xid(), open, before.readTopics(), (range, batch) -> {
                        read.put(range.partition(), LogPositions.Entry.after(batch.get(batch.size() - 1)));
                        // Only a partition's latest batch can show it intact, because the log may be truncated between
                        // fetches.
                        intact.remove(range.partition());
                        if (before.hasLastRecordIn(range, batch)) {
                            intact.add(range.partition());
                        }
                        List<ConsumerRecord<byte[], byte[]>> current = earlier.removeFrom(range, batch);
                        long unread = before.afterLastRecord(range);
                        findings.clear(
                                open, options.topics(), current.stream().filter(record -> record.offset() >= unread));
                        return current;
                    });
            // The new positions certify all earlier records, so check that Kafka lost none of those during the
            // comparison.
            if (!before.lostIn(log, ranges, options.topics(), intact).isEmpty()) {
                return new Attempt(false, Optional.empty());
            }
            WindowComparison.Result result = comparison.evaluate(earlier.untraceable(), (finding, id, place) -> {});
            Absences absences = result.absences();
            long kept = absences.count(Outcome.MISSING) + absences.count(Outcome.UNVERIFIED);
            if (kept > 0 && !exhaustive) {
                return new Attempt(false, Optional.of(absences));
            }
            // A longer search can find the intended duplicates of old repairs.
            boolean duplicates = result.duplicated() > 0
                    && !exhaustive
                    && loss.isEmpty()
                    && scope.forbidsDuplicates()
                    && window.first().xid() >= routedSince
                    && !findings.wasRepairedSince(window.first().time());
            boolean stored = store.write(() -> {
                if (!store.history().equals(window.history())) {
                    return false;
                }
                if (kept > 0 || absences.held() > 0 || duplicates) {
                    findings.add(sink -> comparison.evaluate(earlier.untraceable(), sink), duplicates);
                }
                findings.prune();
                if (!window.isEmpty()) {
                    String doubt = String.join(", ", absences.reasons(Outcome.NOT_AUDITABLE));
                    store.add(next(result.rows() - again, absences), before, before.advance(ranges, read), doubt);
                }
                return true;
            });
            return new Attempt(stored, Optional.empty());
        }
    }

    /** Adds the window's rows, the released ones, and those that the loss affects. Returns how many were compared before. */
    private long addRows(WindowComparison comparison, ReleasedEvents released, boolean exhaustive) throws SQLException {
        Connection connection = store.connection();
        store.beginScan();
        // An ordinary round finds every record, and needs no explanations.
        AuditEvidence evidence = exhaustive || !loss.isEmpty()
                ? AuditEvidence.ofAudit(connection, scope.pipeline(), scope.tables(), store.findings(), loss)
                : AuditEvidence.none();
        long again = 0;
        for (MappedTable table : scope.tables()) {
            Map<Fact, String> facts = evidence.about(AuditEvidence.Row.of(table));
            table.rowFilter().ifPresent(filter -> facts.put(Fact.EXCLUDED, filter.excludes()));
            long since = loss.isEmpty()
                    ? window.first().xid()
                    : Math.min(loss.since(), window.first().xid());
            String replays = ReplayCount.ofRepaired(connection, table, Transactions.since("xmin", since));
            String own = window.rows(table);
            comparison.addRows(connection, new Rows(table, own, facts, replays, Optional.empty()));
            String others = window.precedes() + " AND (" + own + ") IS NOT TRUE";
            for (Rows rows : released.rows(table, others, window.start().xid() < routedSince)) {
                comparison.addRows(connection, rows);
            }
            if (!loss.isEmpty()) {
                String affected =
                        facts.get(Fact.LOST_BY_KAFKA) + " OR " + facts.getOrDefault(Fact.LETTERS_LOST, "false");
                String selected = "(" + affected + ") AND " + others + " AND NOT " + released.contains(table);
                again += comparison.addRows(connection, new Rows(table, selected, facts, replays, Optional.empty()));
            }
        }
        connection.setAutoCommit(true);
        return again;
    }

    private Checkpoint next(long newRows, Absences absences) {
        Checkpoint previous = window.start();
        long unverified = absences.count(Outcome.NOT_AUDITABLE) + absences.count(Outcome.UNVERIFIED);
        long missing = absences.count(Outcome.MISSING);
        return new Checkpoint(
                window.end().xid(),
                window.end().time(),
                window.sweep(),
                Math.max(0, previous.verified() + newRows - unverified - missing - absences.count(Outcome.WITHHELD)),
                // No checkpoint vouches for excluded rows, so a recovery finds them once the filter is corrected.
                previous.unverified() + unverified + absences.decidedBy(Fact.EXCLUDED),
                previous.listed() + absences.count(Outcome.UNVERIFIED),
                previous.missing() + missing + absences.held());
    }
}
