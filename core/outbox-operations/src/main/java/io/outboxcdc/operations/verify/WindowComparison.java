package io.outboxcdc.operations.verify;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.kafka.TopicScanner.Range;
import io.outboxcdc.admin.model.Destination;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.TransformChain;
import io.outboxcdc.client.ledger.Finding;
import io.outboxcdc.client.ledger.Finding.Kind;
import io.outboxcdc.client.ledger.Position;
import io.outboxcdc.client.ledger.Settlement;
import io.outboxcdc.client.ledger.Tally;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.topic.EventTopics;
import io.outboxcdc.operations.topic.HeaderText;
import io.outboxcdc.operations.topic.TopicLog;
import io.outboxcdc.sql.internal.task.RowSecurity;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Applies {@link Comparison} to some rows that the slots have confirmed, and the records after some offsets. Order is not checked. */
public final class WindowComparison implements AutoCloseable {

    /**
     * SQL conditions on a table.
     *
     * @param routed the rows to which the connector's current configuration applied
     * @param recent whether their records follow {@link Search#recentStart} regardless of their age
     */
    public record Rows(MappedTable table, String selected, String routed, boolean recent) {}

    /**
     * Where records are expected.
     *
     * @param start each partition's first offset to read
     * @param recentStart the records of rows created after {@code recent} follow this offset, so earlier expiry does not excuse their absence
     */
    public record Search(ToLongFunction<Range> start, Instant recent, ToLongFunction<Range> recentStart) {
        public static Search from(ToLongFunction<Range> start) {
            return new Search(start, Instant.MAX, start);
        }
    }

    /**
     * The counts of a comparison.
     *
     * @param unverified rows without a record that may nevertheless have been delivered or filtered
     * @param held rows that wait after a dead letter; {@link #report} gives them as {@link Kind#ON_THE_WAY}
     * @param doubt the possible reasons for the unverified rows
     * @param oldest the earliest time of a compared row
     */
    public record Result(
            long verified, long missing, long duplicated, long unverified, long held, String doubt, Instant oldest) {}

    /** Sees every batch that is read, and returns the records that may account for a row. */
    public interface Observer {
        List<ConsumerRecord<byte[], byte[]>> accept(Range partition, List<ConsumerRecord<byte[], byte[]>> batch)
                throws SQLException;
    }

    /** Where a type's events go, and why one may be absent there. */
    private record Route(Set<String> topics, Optional<String> doubt) {}

    private static final Settlement CONFIRMED = new Settlement(OutboxColumns.UNPUBLISHED - 1, false);
    private static final int FILTER_BITS = 1 << 23;
    private static final int MAX_DOUBTS = 3;

    private final VerifyOptions options;
    private final TopicLog log;
    private final Comparison comparison;
    private final Set<String> destinations = new HashSet<>();

    /** Hashes of the rows' ids, so that a long search for a few events sorts few records. */
    private final BitSet wanted = new BitSet(FILTER_BITS);

    private FindingSink sink = (finding, id, place) -> {};
    private List<Range> ranges = List.of();
    private long oldestMicros = Long.MAX_VALUE;

    public WindowComparison(VerifyOptions options, TopicLog log) {
        this.options = options;
        this.log = log;
        this.comparison = new Comparison(options, this::take, new Coverage(options, log.topics(), log::isHidden));
    }

    /**
     * Whether all matching topics are read. Otherwise only the topics of the compared rows are read, because other matching
     * topics may be unrelated or reuse the ids.
     */
    public static boolean readsAllTopics(EventTopics topics, List<MappedTable> tables) {
        return topics.origin() == EventTopics.Origin.ROUTER && tables.stream().allMatch(MappedTable::hasUuids);
    }

    /** Call it once, in auto-commit mode. */
    public Result run(Connection connection, List<Rows> rows, Search search, Observer observer)
            throws SQLException, InterruptedException {
        List<MappedTable> tables = rows.stream().map(Rows::table).toList();
        comparison.readHeld(connection, tables);
        ranges = log.ranges();
        Set<TopicPartition> trimmed = trimmed(ranges, search.start());
        Set<TopicPartition> recentlyTrimmed = trimmed(ranges, search.recentStart());
        Pipeline pipeline = options.tables().pipeline();
        WindowRetention ofOlder = new WindowRetention(pipeline, log, ranges, trimmed);
        WindowRetention ofRecent =
                recentlyTrimmed.equals(trimmed) ? ofOlder : new WindowRetention(pipeline, log, ranges, recentlyTrimmed);
        connection.setAutoCommit(false);
        Sql.execute(connection, "SET LOCAL lock_timeout = '5s'; SET LOCAL jit = off");
        for (Rows each : rows) {
            readRows(
                    connection,
                    each,
                    micros -> each.recent() || time(micros).isAfter(search.recent()) ? ofRecent : ofOlder);
        }
        connection.setAutoCommit(true);
        readRecords(tables, search.start(), observer);

        Tally tally = comparison.evaluate(CONFIRMED, lanes());
        long missing = tally.count(Kind.LOST);
        List<Range> after = missing > 0 ? log.ranges() : ranges;
        if (!trimmed.containsAll(trimmed(after, search.start()))
                || !recentlyTrimmed.containsAll(trimmed(after, search.recentStart()))) {
            throw new CannotVerifyException("Kafka deleted old records during the comparison");
        }
        long unverified = tally.count(Kind.NOT_RETAINED) + tally.count(Kind.ON_THE_WAY) - comparison.held();
        List<String> doubts = new ArrayList<>();
        if (tally.count(Kind.ON_THE_WAY) > comparison.held()) {
            doubts.add("events were left to the polling relay");
        }
        if (tally.count(Kind.NOT_RETAINED) > 0) {
            Stream.concat(comparison.coverage().doubts().stream(), Stream.concat(ofRecent.doubts(), ofOlder.doubts()))
                    .distinct()
                    .limit(MAX_DOUBTS)
                    .forEach(doubts::add);
        }
        return new Result(
                tally.committed() - missing - unverified - comparison.held(),
                missing,
                tally.count(Kind.DUPLICATED),
                unverified,
                comparison.held(),
                String.join(", ", doubts),
                time(oldestMicros));
    }

    /** The partitions as {@link #run} found them. */
    public List<Range> ranges() {
        return ranges;
    }

    /** Streams the findings of {@link #run}. */
    public void report(FindingSink receiver) {
        sink = receiver;
        comparison.evaluate(CONFIRMED, lanes());
    }

    @Override
    public void close() {
        comparison.close();
    }

    private void take(Finding finding, String id, Optional<FindingSink.Place> place) {
        sink.take(finding, id, place);
    }

    private void readRows(Connection connection, Rows rows, LongFunction<WindowRetention> byTime) throws SQLException {
        MappedTable table = rows.table();
        // Keep row_security on if a policy shows all rows, because turning it off makes every policy an error.
        boolean openPolicy = RowSecurity.find(
                        connection, table.id().schema(), table.id().name(), "", null)
                .stream()
                .anyMatch(found -> !found.hidesRows());
        Sql.execute(connection, "SET LOCAL row_security = " + openPolicy);
        Map<String, Route> routes = new HashMap<>();
        String query = new OutboxColumns(table, false, false)
                .query(
                        new OrderSource.None(),
                        new RowSelection(rows.routed(), rows.selected(), Optional.empty(), List.of()));
        Sql.forEach(connection, query, row -> {
            Route route = routes.computeIfAbsent(
                    Objects.requireNonNullElse(row.getString(2), ""), type -> route(table, type));
            wanted.set(hash(HeaderText.unwrap(Objects.requireNonNullElse(row.getString(1), ""))));
            oldestMicros = Math.min(oldestMicros, row.getLong(4));
            WindowRetention retention = byTime.apply(row.getLong(4));
            Optional<String> doubt = row.getBoolean(7)
                    ? route.doubt()
                    : Optional.of("the connector's transforms or filters have changed");
            comparison.addRow(
                    table, row, true, doubt.map(retention::doubted).orElseGet(() -> retention.of(route.topics())));
        });
        routes.values().forEach(route -> destinations.addAll(route.topics()));
    }

    private Route route(MappedTable table, String type) {
        TransformChain chain = options.tables().pipeline().chain();
        Optional<Destination> destination = chain.events(table.router(), type);
        return new Route(
                destination.map(Destination::topics).orElse(Set.of()),
                destination
                        .flatMap(Destination::opaque)
                        .or(chain.changes(table.router(), table.id())::opaque)
                        .map(
                                "transform %1$s may drop or reroute events (if it never does, set transforms.%1$s.outbox.neutral=true)"
                                        ::formatted));
    }

    private void readRecords(List<MappedTable> tables, ToLongFunction<Range> start, Observer observer)
            throws SQLException {
        boolean uuids = tables.stream().allMatch(MappedTable::hasUuids);
        boolean all = readsAllTopics(options.topics(), tables);
        destinations.addAll(options.topics().deadLetters());
        List<TopicPartition> lanes = lanes();
        List<Range> unread = ranges.stream()
                .filter(range -> all
                        || Destination.matches(destinations, range.partition().topic()))
                .map(range -> range.from(start.applyAsLong(range)))
                .toList();
        log.read(unread, batch -> {
            if (batch.isEmpty()) {
                return;
            }
            int lane = lanes.indexOf(
                    new TopicPartition(batch.get(0).topic(), batch.get(0).partition()));
            for (ConsumerRecord<byte[], byte[]> record : observer.accept(ranges.get(lane), batch)) {
                if (wanted.get(
                        hash(HeaderText.of(record.headers(), HeaderText.ID).orElse("")))) {
                    comparison.addRecord(record, new Position(lane, record.offset()), false, uuids);
                }
            }
        });
    }

    private List<TopicPartition> lanes() {
        return ranges.stream().map(Range::partition).toList();
    }

    private static Set<TopicPartition> trimmed(List<Range> ranges, ToLongFunction<Range> start) {
        return ranges.stream()
                .filter(range -> range.start() > start.applyAsLong(range))
                .map(Range::partition)
                .collect(Collectors.toSet());
    }

    private static Instant time(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }

    /** UUIDs match in either case. */
    private static int hash(String id) {
        return Math.floorMod(id.toLowerCase(Locale.ROOT).hashCode(), FILTER_BITS);
    }
}
