package io.outboxcdc.operations.inbox;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/** A selection of an inbox's failed messages. */
public final class FailedMessages {

    private static final int BATCH = 5_000;

    private static final String LIST = """
            SELECT consumer, message_id, state, topic, record_partition || '@' || record_offset, stored_at, attempts,
                (SELECT count(*) FROM %1$s AS later WHERE (later.consumer, later.lane) = (failed.consumer, failed.lane) AND later.seq > failed.seq),
                coalesce(last_error, '')
            FROM %1$s AS failed WHERE %2$s ORDER BY seq LIMIT ?""";

    public enum Action {
        RETRY,
        DISCARD
    }

    public record Counts(Map<String, Long> byConsumer) {

        public long total() {
            return byConsumer.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    public record Message(
            String consumer,
            String id,
            String state,
            String topic,
            String position,
            String stored,
            int attempts,
            long blocks,
            String error,
            List<String> trace) {
        public String line() {
            return "%s  %s  %s  %s  %s %s  attempts %s  blocks %s  %s"
                    .formatted(
                            stored,
                            consumer,
                            id,
                            state,
                            topic,
                            position,
                            attempts,
                            blocks,
                            error.lines().findFirst().orElse(""));
        }
    }

    private final Connection connection;
    private final String table;
    private final String condition;

    /** Selects messages by consumer and id. A null {@code consumer} matches every consumer, and empty {@code ids} match every id. */
    public FailedMessages(
            Connection connection,
            TableName inbox,
            @Nullable String consumer,
            List<String> ids,
            boolean includeRetrying) {
        this.connection = connection;
        this.table = inbox.related("message").sql();
        this.condition = (includeRetrying ? "(state = 'parked' OR attempts > 0)" : "state = 'parked'")
                + (consumer == null ? "" : " AND consumer = " + Sql.literal(consumer))
                + (ids.isEmpty() ? "" : " AND message_id" + Sql.isAnyOf(ids, "text"));
    }

    public Counts count() throws SQLException {
        return countIn(table + " WHERE " + condition);
    }

    /** The oldest messages. {@code errors} includes exception messages, which can quote a payload. */
    public List<Message> list(int limit, boolean errors) throws SQLException {
        return Sql.list(connection, LIST.formatted(table, condition), row -> message(row, errors), limit);
    }

    /** Records and counts the messages that {@link #apply} will change, so that it skips those that fail meanwhile. */
    public Counts plan() throws SQLException {
        Sql.execute(
                connection,
                "CREATE TEMPORARY TABLE chosen AS SELECT row_number() OVER (ORDER BY seq) AS number, seq, consumer FROM "
                        + table + " WHERE " + condition + "; CREATE INDEX ON chosen (number); ANALYZE chosen");
        return countIn("chosen");
    }

    /** Reports and returns the number of changed messages. */
    public long apply(Counts plan, Action action, LongConsumer progress) throws SQLException {
        String statement = action == Action.RETRY
                ? "UPDATE " + table + " SET state = 'waiting', attempts = 0, next_attempt_at = now()"
                : "DELETE FROM " + table;
        long changed = 0;
        for (long done = 0; done < plan.total(); done += BATCH) {
            changed += Sql.execute(
                    connection,
                    "%s WHERE %s AND seq IN (SELECT seq FROM chosen WHERE number > %s AND number <= %s)"
                            .formatted(statement, condition, done, done + BATCH));
            progress.accept(changed);
        }
        return changed;
    }

    private Counts countIn(String rows) throws SQLException {
        return new Counts(Sql.counts(connection, "SELECT consumer, count(*) FROM " + rows + " GROUP BY 1"));
    }

    private static Message message(ResultSet row, boolean errors) throws SQLException {
        StoredError error = new StoredError(row.getString(9));
        return new Message(
                row.getString(1),
                row.getString(2),
                row.getString(3),
                row.getString(4),
                row.getString(5),
                row.getTimestamp(6).toInstant().truncatedTo(ChronoUnit.SECONDS).toString(),
                row.getInt(7),
                row.getLong(8),
                errors ? error.text() : error.exceptionClass(),
                error.trace(errors));
    }
}
