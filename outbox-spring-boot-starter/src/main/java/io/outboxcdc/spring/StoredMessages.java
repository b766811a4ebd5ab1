package io.outboxcdc.spring;

import io.outboxcdc.client.inbox.WaitingMessages;
import io.outboxcdc.client.internal.DatabaseError;
import io.outboxcdc.sql.TableName;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;

/** Reads one group's rows of {@code inbox_message}. The counts are refreshed in the background, so no scrape or probe waits for the database. */
final class StoredMessages {

    private static final int QUERY_TIMEOUT_SECONDS = 30;

    /** Omits key, value and headers. Of the error, only a class name is safe, because its message can quote the payload. */
    private static final String LIST = """
            SELECT message_id AS "id", topic, record_partition AS "partition", record_offset AS "offset", state, attempts,
                to_json(stored_at) #>> '{}' AS "storedAt",
                CASE WHEN state = 'waiting' AND attempts > 0 THEN to_json(next_attempt_at) #>> '{}' END AS "nextAttemptAt",
                substring(last_error FROM '^([a-z][\\w$]*(?:[.][\\w$]+)+)(?:[:\\n]|$)') AS "error"
            FROM %s WHERE consumer = ? ORDER BY state <> 'parked', attempts = 0, seq LIMIT 100""";

    private static final String COUNT = """
            SELECT count(*) FILTER (WHERE state = 'waiting'), count(*) FILTER (WHERE state = 'parked'),
                count(*) FILTER (WHERE stored_at < now() - ? * interval '1 second')
            FROM %s WHERE consumer = ?""";

    record Counts(long waiting, long parked, long overdue) {}

    private final JdbcTemplate jdbc;
    private final String group;
    private final String table;
    private volatile @Nullable Counts counts;
    private volatile boolean readable = true;

    StoredMessages(DataSource dataSource, String group, TableName inbox) {
        this.jdbc = new JdbcTemplate(dataSource);
        this.group = group;
        this.table = inbox.related("message").sql();
        jdbc.setQueryTimeout(QUERY_TIMEOUT_SECONDS);
    }

    /** The result of the last successful {@link #refresh}; empty before the first. */
    Optional<Counts> counts() {
        return Optional.ofNullable(counts);
    }

    /** Whether the last {@link #refresh} succeeded, not counting one that found the pool exhausted. */
    boolean isReadable() {
        return readable;
    }

    void refresh() {
        try {
            counts = jdbc.query(
                            COUNT.formatted(table),
                            (row, number) -> new Counts(row.getLong(1), row.getLong(2), row.getLong(3)),
                            WaitingMessages.OVERDUE_AFTER.toSeconds(),
                            group)
                    .get(0);
            readable = true;
        } catch (RuntimeException e) {
            // A busy pool says nothing about the inbox.
            if (DatabaseError.of(e) != DatabaseError.POOL_EXHAUSTED) {
                readable = false;
            }
            throw e;
        }
    }

    /** Up to 100 messages: the parked ones, then other failed ones, then the oldest. */
    List<Map<String, @Nullable Object>> list() {
        return jdbc.queryForList(LIST.formatted(table), group);
    }
}
