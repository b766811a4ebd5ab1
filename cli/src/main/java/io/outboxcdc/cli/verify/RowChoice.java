package io.outboxcdc.cli.verify;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Which rows are read, and which of these were asked for. The others are their neighbours in time: an event may be
 * overtaken by one on the other side of a window's edge. No time bounds what is read, since the record of an
 * unread row would pass for that of a newer one with its id.
 *
 * @param asked an SQL condition
 * @param read another, which holds wherever the first does for a row of the wanted types
 * @param sharingAnId a third, for rows of other types that have the id of such a row; empty where all types are read
 * @param values the parameters of the three, in this order
 */
record RowChoice(String asked, String read, Optional<String> sharingAnId, List<Object> values) {

    static final Duration LONGEST_TRANSACTION = Duration.ofDays(1);

    /**
     * What these options choose.
     *
     * @param sinceCommit whether the server's commit times tell when a row was committed
     * @throws CannotVerifyException when a time is asked for, and the table has none
     */
    static RowChoice of(VerifyOptions options, OutboxColumns columns, boolean sinceCommit) {
        if ((options.since().isPresent() || options.until().isPresent()) && !columns.hasTime()) {
            throw new CannotVerifyException(
                    "Table %s has no column created_at, so --since and --until cannot be applied."
                            .formatted(columns.table()));
        }
        Optional<String> committed = commitTime(columns, sinceCommit);
        List<Object> values = new ArrayList<>();
        List<String> asked = new ArrayList<>(List.of("true"));
        options.since().ifPresent(since -> asked.add(since(since, committed, values)));
        options.until().ifPresent(until -> {
            asked.add("created_at < ?");
            values.add(until.atOffset(ZoneOffset.UTC));
        });
        String all = String.join(" AND ", asked);
        if (options.aggregateTypes().isEmpty()) {
            return new RowChoice(all, "true", Optional.empty(), List.copyOf(values));
        }
        String wanted = columns.typeColumn() + "::text = ANY (?)";
        String sharingAnId =
                "(%1$s) IS NOT TRUE AND id IN (SELECT id FROM %2$s WHERE %1$s)".formatted(wanted, columns.table());
        values.addAll(Collections.nCopies(3, options.aggregateTypes().toArray(String[]::new)));
        return new RowChoice(all, wanted, Optional.of(sharingAnId), List.copyOf(values));
    }

    private static Optional<String> commitTime(OutboxColumns columns, boolean sinceCommit) {
        if (columns.relayed()) {
            // The relay's mark overwrites the time of a row's commit, and comes after it.
            return Optional.of("coalesce(published_at, 'infinity')");
        }
        return sinceCommit ? Optional.of("pg_xact_commit_timestamp(xmin)") : Optional.empty();
    }

    private static String since(Instant time, Optional<String> committed, List<Object> values) {
        if (committed.isEmpty()) {
            values.add(time.atOffset(ZoneOffset.UTC));
            return "created_at >= ?";
        }
        // The time of a row lies before its commit, and a run in between has not seen it.
        values.add(time.minus(LONGEST_TRANSACTION).atOffset(ZoneOffset.UTC));
        values.add(time.atOffset(ZoneOffset.UTC));
        values.add(time.atOffset(ZoneOffset.UTC));
        return "created_at >= ? AND (created_at >= ? OR %s >= ?)".formatted(committed.get());
    }
}
