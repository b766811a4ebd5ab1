package io.outboxcdc.delivery.audit;

import io.outboxcdc.delivery.checkpoint.LogPositions;
import io.outboxcdc.delivery.rule.Outcome;
import io.outboxcdc.delivery.rule.Route;
import io.outboxcdc.delivery.rule.Routes;
import io.outboxcdc.delivery.rule.Search;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.delivery.verify.Absences;
import io.outboxcdc.delivery.verify.WindowComparison;
import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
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
 * Compares the rows of a window with the records of one search in Kafka. Its only write is to clear the open findings whose events
 * have arrived. Only the thread that owns the store's connection calls it.
 */
final class WindowSearch implements AutoCloseable {

    /**
     * What a search has found.
     *
     * @param newRows the number of compared rows that no earlier checkpoint has counted
     * @param starts the offsets that the records of later transactions follow
     * @param ends the offsets up to which Kafka was read
     */
    record Result(long newRows, long duplicated, Absences absences, LogPositions starts, LogPositions ends) {
        boolean hasAbsentRows() {
            return absences.count(Outcome.MISSING) + absences.count(Outcome.UNVERIFIED) > 0;
        }
    }

    private final WindowAudit audit;
    private final SearchDepth depth;
    private final EventTopics topics;
    private final Routes routes;
    private final AuditFindings findings;
    /** Recognizes the records that have a row's id, but are too early to prove its delivery. */
    private final EarlierRecords earlier;

    private final LogPositions previousEnds;
    private final WindowComparison comparison;
    private final Map<TopicPartition, LogPositions.Entry> lastRead = new HashMap<>();

    /** The partitions whose latest batch had the previous checkpoint's last record, so that they need no check for a loss. */
    private final Set<TopicPartition> intact = new HashSet<>();

    WindowSearch(WindowAudit audit, SearchDepth depth, Search search) throws SQLException {
        this.audit = audit;
        this.depth = depth;
        TopicLog log = audit.log();
        topics = audit.options().topics();
        routes = new Routes(audit.options().tables(), topics, log.topics(), log::isHidden);
        findings = audit.findings();
        earlier = new EarlierRecords(
                audit.store(), audit.scope(), topics, audit.window(), depth == SearchDepth.EXHAUSTIVE);
        previousEnds = audit.store()
                .ends(audit.window().previous())
                .rewind(audit.loss().lost(), audit.loss().ends());
        comparison = new WindowComparison(audit.options(), log, routes, search);
    }

    /** Call it once. Empty if Kafka has lost verified records meanwhile, which a new checkpoint would certify. */
    Optional<Result> compare(WindowRows rows) throws SQLException, InterruptedException {
        long counted = audit.store().scan(() -> addRows(rows.select(depth)));
        List<Route> openRoutes = findings.openRoutes(routes);
        List<Range> ranges = comparison.addRecords(
                audit.store().connection(),
                audit.window().end().xid(),
                openRoutes,
                previousEnds.readTopics(),
                (range, batch) -> takeBatch(range, batch, openRoutes));
        if (!previousEnds.lostIn(audit.log(), ranges, topics, intact).isEmpty()) {
            return Optional.empty();
        }
        WindowComparison.Result result = comparison.evaluate(earlier.untraceable(), (finding, id, place) -> {});
        LogPositions ends = previousEnds.advance(ranges, lastRead);
        return Optional.of(
                new Result(result.rows() - counted, result.duplicated(), result.absences(), previousEnds, ends));
    }

    /** Streams the findings of {@link #compare}, which can be too many for a list. */
    void report(FindingWriter writer) {
        comparison.evaluate(earlier.untraceable(), writer);
    }

    @Override
    public void close() {
        comparison.close();
    }

    /** Returns how many of the rows earlier checkpoints have counted. */
    private long addRows(List<WindowRows.Group> groups) throws SQLException {
        long counted = 0;
        for (WindowRows.Group group : groups) {
            long added = comparison.addRows(audit.store().connection(), group.rows());
            counted += group.counted() ? added : 0;
        }
        return counted;
    }

    /**
     * Notes how far a partition was read, and returns the records that can prove a delivery. It also clears the open findings
     * whose events have arrived. That is committed at once, however the search ends.
     */
    private List<ConsumerRecord<byte[], byte[]>> takeBatch(
            Range range, List<ConsumerRecord<byte[], byte[]>> batch, List<Route> openRoutes) throws SQLException {
        lastRead.put(range.partition(), LogPositions.Entry.after(batch.getLast()));
        // An earlier batch proves nothing, because the log may be truncated between fetches.
        intact.remove(range.partition());
        if (previousEnds.hasLastRecordIn(range, batch)) {
            intact.add(range.partition());
        }
        List<ConsumerRecord<byte[], byte[]>> proofs = earlier.removeFrom(range, batch);
        long firstNew = previousEnds.afterLastRecord(range);
        findings.clear(openRoutes, topics, proofs.stream().filter(each -> each.offset() >= firstNew));
        return proofs;
    }
}
