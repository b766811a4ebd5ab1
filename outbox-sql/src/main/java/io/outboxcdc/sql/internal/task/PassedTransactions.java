package io.outboxcdc.sql.internal.task;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The transactions that the connector has delivered without a gap, as a label of its offset. With it, a recovery can tell an expired
 * record from a missing one on a server without commit timestamps.
 *
 * @param from the first transaction, and the position and time at which reading began
 * @param until every older transaction had ended by its position and time, and the offset is past that position
 * @param xmax the transactions from {@code until} up to this one may or may not have been delivered; later ones were delivered at
 *     most in the connector's last seconds
 * @param routing see {@link #routingOf}
 */
public record PassedTransactions(Bound from, Bound until, long xmax, long routing) {

    /**
     * SQL for the oldest transaction that may still write to this database, in the statement's snapshot. A subtransaction has a
     * higher id than its parent.
     */
    public static final String OLDEST_RUNNING = """
            least(pg_snapshot_xmax(pg_current_snapshot())::text::bigint, (
                SELECT min(running::text::bigint) FROM pg_snapshot_xip(pg_current_snapshot()) AS running
                WHERE NOT EXISTS (SELECT FROM pg_stat_activity WHERE backend_xid = running::xid AND datname <> current_database())))""";

    private static final Pattern FORMAT = Pattern.compile("[0-9a-z]{1,12}(:[0-9a-z]{1,12}){7}");

    private static final long LAST_SECONDS_MICROS = 10_000_000;

    /** A full transaction id, with a WAL position and the server's time in epoch microseconds. */
    public record Bound(long xid, long lsn, long micros) {
        /** Precedes every transaction. */
        public static final Bound ORIGIN = new Bound(0, 0, 0);

        public Instant time() {
            return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
        }
    }

    /** For a range that no open transaction holds back. */
    public PassedTransactions(Bound from, Bound until, long routing) {
        this(from, until, until.xid(), routing);
    }

    /** A digest of the connector settings that can keep a row from Kafka. */
    public static long routingOf(Map<String, String> connector) {
        return Integer.toUnsignedLong(Objects.hash(
                RoutingDigest.of(connector), connector.get("slot.name"), connector.get("publication.name")));
    }

    /** Empty if the offset has no label, was stored under another routing, or has been moved, which may have skipped events. */
    public static Optional<PassedTransactions> of(Map<String, ?> offset, long routing) {
        String label = OffsetKey.PASSED.text(offset);
        if (!FORMAT.matcher(label).matches()) {
            return Optional.empty();
        }
        long[] numbers = Stream.of(label.split(":", -1))
                .mapToLong(number -> Long.parseLong(number, Character.MAX_RADIX))
                .toArray();
        Bound from = new Bound(numbers[0], numbers[1], numbers[2]);
        Bound until = new Bound(numbers[3], numbers[4], numbers[5]);
        return numbers[6] == routing && numbers[7] == OffsetKey.COMMIT.number(offset)
                ? Optional.of(new PassedTransactions(from, until, xmaxOf(offset, until), routing))
                : Optional.empty();
    }

    /** In a backlog, or while sampling fails, the stream gets far beyond its last sample. Its own transaction id then shows how far. */
    private static long xmaxOf(Map<String, ?> offset, Bound until) {
        long sampled = Math.max(until.xid(), OffsetKey.PASSED_XMAX.number(offset));
        long last = OffsetKey.TRANSACTION.number(offset);
        if (last == 0
                || until.equals(Bound.ORIGIN)
                || new ConnectorOffset(offset).processed().isEmpty()
                || OffsetKey.COMMIT_TIME.number(offset) - until.micros() < LAST_SECONDS_MICROS) {
            return sampled;
        }
        boolean ended = Set.of("", "COMMIT").contains(OffsetKey.TYPE.text(offset));
        // The stream has only the low 32 bits of an id.
        int distance = (int) (last - until.xid());
        return Math.max(sampled, until.xid() + distance + (ended ? 1 : 0));
    }

    /** Adds this label, which is valid only at the offset's position. */
    public void addTo(Map<String, Object> offset) {
        // This has its own key, because 0.7.0 ignores a label with more numbers.
        if (xmax > until.xid) {
            OffsetKey.PASSED_XMAX.put(offset, xmax);
        }
        OffsetKey.PASSED.put(
                offset,
                LongStream.of(
                                from.xid,
                                from.lsn,
                                from.micros,
                                until.xid,
                                until.lsn,
                                until.micros,
                                routing,
                                OffsetKey.COMMIT.number(offset))
                        .mapToObj(number -> Long.toString(number, Character.MAX_RADIX))
                        .collect(Collectors.joining(":")));
    }
}
