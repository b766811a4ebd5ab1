package io.outboxcdc.spring.test;

import io.outboxcdc.spring.OutboxProperties;
import io.outboxcdc.sql.TableName;
import org.springframework.jdbc.core.JdbcTemplate;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import javax.sql.DataSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The events written since the current test began. It reads the table in the current transaction, if any, so it sees
 * the events of a {@code @Transactional} test and none that were rolled back. Tests that run in parallel need separate
 * databases.
 */
public final class OutboxEvents {

    private final JdbcTemplate jdbc;
    private final String query;
    private volatile Set<Row> earlier = Set.of();

    /** An event with its creation time, because a test may clear the table and write the same event again. */
    private record Row(WrittenEvent event, Instant createdAt) {}

    OutboxEvents(DataSource dataSource, OutboxProperties properties) {
        this.jdbc = new JdbcTemplate(dataSource);
        this.query = """
                SELECT id, aggregate_type, aggregate_id, event_type, payload::text, created_at,
                    ARRAY(SELECT ARRAY[key, value] FROM jsonb_each_text(nullif(headers, 'null'))) AS pairs
                FROM %s ORDER BY created_at, ctid""".formatted(TableName.parse(properties.table()).sql());
    }

    /** The events in the order in which they were written. */
    public List<WrittenEvent> all() {
        return rows().stream()
                .filter(row -> !earlier.contains(row))
                .map(Row::event)
                .toList();
    }

    /** Hides the events written so far. Deletes nothing. */
    public void reset() {
        earlier = Set.copyOf(rows());
    }

    /** Asserts that no event was written. */
    public void assertNone() {
        assertThat(all()).as("outbox events").isEmpty();
    }

    /** Asserts that exactly one event of this type was written, and continues with assertions on it. */
    public WrittenEventAssert assertOne(String eventType) {
        List<WrittenEvent> events = all();
        List<WrittenEvent> matching = events.stream()
                .filter(event -> eventType.equals(event.eventType()))
                .toList();
        assertThat(matching).as("%s events among %s", eventType, events).hasSize(1);
        return new WrittenEventAssert(matching.get(0));
    }

    private List<Row> rows() {
        return jdbc.query(
                query,
                (row, number) ->
                        new Row(event(row), row.getTimestamp("created_at").toInstant()));
    }

    private static WrittenEvent event(ResultSet row) throws SQLException {
        Map<String, String> headers = new LinkedHashMap<>();
        for (Object element : (Object[]) row.getArray("pairs").getArray()) {
            String[] pair = (String[]) element;
            headers.put(pair[0], pair[1]);
        }
        return new WrittenEvent(
                row.getObject("id", UUID.class),
                row.getString("aggregate_type"),
                row.getString("aggregate_id"),
                row.getString("event_type"),
                row.getString("payload"),
                Collections.unmodifiableMap(headers));
    }
}
