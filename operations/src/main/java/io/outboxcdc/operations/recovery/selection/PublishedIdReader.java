package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.checkpoint.LogPositions;
import io.outboxcdc.delivery.checkpoint.VerifiedHistory;
import io.outboxcdc.delivery.rule.RecordMatcher;
import io.outboxcdc.delivery.rule.Rewind;
import io.outboxcdc.delivery.rule.Routes;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.HeaderText;
import io.outboxcdc.delivery.topic.IdFilter;
import io.outboxcdc.delivery.topic.RecordTable;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import io.outboxcdc.pipeline.model.Destination;
import io.outboxcdc.pipeline.postgres.Sql;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Reads a pipeline's topics into {@link EvidenceTables}, and later only their new records. It needs auto-commit mode. Not thread-safe. */
final class PublishedIdReader {
    /** The tolerated difference between the clocks of databases, workers and brokers. */
    private static final Duration CLOCK_SKEW = Duration.ofHours(1);

    private final Connection connection;
    private final SelectionScope scope;
    private final RecoveryKafka kafka;
    private final Optional<Rewind> rewind;
    private final EvidenceTables evidence;
    private final Map<TopicPartition, LogPositions.Entry> lastRead = new HashMap<>();
    private LogPositions ends = LogPositions.NONE;
    private long records;

    PublishedIdReader(SelectionScope scope, RecoveryKafka kafka, Optional<Rewind> rewind) {
        this.connection = scope.connection();
        this.scope = scope;
        this.kafka = kafka;
        this.rewind = rewind;
        this.evidence = new EvidenceTables(connection);
    }

    /** Replaces the table's contents, and returns the event topics that were read. */
    List<String> read(TopicLog log, EventTopics topics, List<VerifiedHistory.Stretch> stretches)
            throws SQLException, InterruptedException {
        Optional<Instant> since = scope.since();
        evidence.create();
        lastRead.clear();
        List<Range> ranges =
                since.isPresent() ? log.since(log.ranges(), since.get().minus(CLOCK_SKEW)) : log.ranges();
        Map<TopicPartition, Long> read = new HashMap<>();
        Map<TopicPartition, Long> newest = stretches.getLast().from();
        IdFilter surveyed = stretches.size() > 1 ? surveyedIds() : new IdFilter(1);
        for (VerifiedHistory.Stretch stretch : stretches) {
            // Read the dead-letter topics in full, because the rows that retention keeps for them can be of any age.
            List<Range> parts = ranges.stream()
                    .map(range -> hasLetters(topics, range) ? range : stretch.of(range))
                    .map(range -> range.from(read.getOrDefault(range.partition(), 0L)))
                    .toList();
            // An earlier stretch can span an hour of verified events for the sake of one backdated row.
            load(
                    log,
                    topics,
                    parts,
                    record -> topics.isDeadLetter(record)
                            || record.offset() >= newest.getOrDefault(TopicLog.partition(record), 0L)
                            || surveyed.mayContain(HeaderText.id(record)));
            parts.forEach(part -> read.merge(part.partition(), part.end(), Math::max));
        }
        ends = LogPositions.NONE.advance(ranges, lastRead);
        return ranges.stream()
                .filter(range -> !hasLetters(topics, range))
                .map(range -> range.partition().topic())
                .distinct()
                .sorted()
                .toList();
    }

    /** Adds the records since the last reading. Returns false instead if Kafka has lost any that were read. */
    boolean readNew(TopicLog log, EventTopics topics) throws SQLException, InterruptedException {
        List<Range> ranges = log.ranges();
        if (!ends.holdIn(log, ranges, topics)) {
            return false;
        }
        load(
                log,
                topics,
                ranges.stream().map(range -> range.from(ends.next(range))).toList(),
                record -> true);
        ends = ends.advance(ranges, lastRead);
        return true;
    }

    /** How many records have been read. */
    long records() {
        return records;
    }

    private void load(TopicLog log, EventTopics topics, List<Range> ranges, Predicate<ConsumerRecord<?, ?>> wanted)
            throws SQLException {
        long total = ranges.stream()
                .mapToLong(range -> Math.max(0, range.end() - range.start()))
                .sum();
        Routes routes = new Routes(scope.outbox(), kafka.topics(), log.topics(), log::isHidden);
        RecordMatcher matcher = new RecordMatcher(connection, scope.outbox(), routes, topics, rewind);
        Set<String> withoutRow = new HashSet<>();
        RecordTable.BatchFilter ownRecords = batch -> {
            noteRead(batch);
            RecordMatcher.Match match = matcher.match(
                    batch.stream().filter(wanted).filter(RecordTable::hasRowId).toList());
            evidence.addReused(match.reused());
            withoutRow.clear();
            withoutRow.addAll(match.withoutRow());
            // An offset on the server's present timeline shows that the connector has outlasted every promotion.
            if (rewind.isEmpty()) {
                return match.records();
            }
            evidence.addUnproven(match.unproven().stream().map(HeaderText::id).collect(Collectors.toSet()));
            return match.records().stream()
                    .filter(record -> !match.unproven().contains(record))
                    .toList();
        };
        evidence.records(topics, withoutRow::contains)
                .loadBatches(log, ranges, ownRecords, count -> kafka.progress().count("records read", count, total));
    }

    private void noteRead(List<ConsumerRecord<byte[], byte[]>> batch) {
        records += batch.size();
        if (!batch.isEmpty()) {
            ConsumerRecord<?, ?> last = batch.getLast();
            lastRead.put(TopicLog.partition(last), LogPositions.Entry.after(last));
        }
    }

    private IdFilter surveyedIds() throws SQLException {
        IdFilter ids = new IdFilter(1 << 24);
        Sql.stream(
                connection,
                "SELECT id FROM " + RowSurvey.TABLE + " WHERE id IS NOT NULL",
                row -> ids.add(row.getString(1)));

        return ids;
    }

    private static boolean hasLetters(EventTopics topics, Range range) {
        return Destination.matches(topics.deadLetters(), range.partition().topic());
    }
}
