package io.outboxcdc.delivery.checkpoint;

import io.outboxcdc.pipeline.postgres.Sql;

import java.time.Duration;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.stream.Collectors;

/** An ordinary window of the audit selects its rows by time as well, and so skips those that are dated before it. */
public final class Backdating {

    /** How far a row's time may precede its transaction id before the row counts as backdated. */
    public static final Duration SLACK = Duration.ofMinutes(1);

    private Backdating() {}

    /**
     * The SQL condition that such a window has skipped a row, if the row's transaction is in one.
     *
     * @param xid SQL for the row's full transaction id
     * @param starts the time of each window's first transaction, by its id
     */
    public static String skipped(String xid, String created, NavigableMap<Long, Instant> starts) {
        String floors = starts.values().stream()
                .map(time -> Sql.timestamp(time.minus(SLACK)))
                .collect(Collectors.joining(", "));
        return "(%s >= (ARRAY[%s])[width_bucket(%s, ARRAY%s::bigint[])]) IS NOT TRUE"
                .formatted(created, floors, xid, starts.keySet());
    }
}
