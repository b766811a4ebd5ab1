package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.topic.HeaderText;
import io.outboxcdc.delivery.topic.RecordView;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Follows one event from its row to its consumers, for {@code find} and the monitor's page.
 *
 * @param options name the event
 */
public record EventLookup(VerifyOptions options, ConsumerProgress consumers) {
    /** An outbox row without its payload. {@code created} is empty if the table has no such column. */
    public record Row(String table, String type, String key, String created) {}

    /** What is known of the event. Several rows can have one id, and {@code rowCount} counts all of them. */
    public record Result(
            EventTrace.Status status,
            String explanation,
            long rowCount,
            List<Row> rows,
            List<RecordView> records,
            List<ConsumerProgress.Group> groups,
            List<String> notes) {}

    /** {@code full} ignores the audit's checkpoints. Throws {@link OperationException} if the outbox or Kafka cannot be read. */
    public Result run(ProgressLog progress, boolean full) throws InterruptedException {
        String id = options.eventId().orElseThrow();
        EventTrace trace = new EventTrace();
        VerifyResult result = new Verification(options, progress, trace, full).run();
        EventTrace.Status status = trace.status(result.slots());
        List<String> notes = new ArrayList<>(result.notes());
        List<RecordView> delivered = trace.records().stream()
                .filter(record -> !record.headers().containsKey(HeaderText.ERROR_REASON))
                .toList();
        List<ConsumerProgress.Group> groups = consumers.read(options.client(), id, delivered, notes::add);
        return new Result(
                status,
                trace.explain(status),
                result.tally().committed(),
                rows(id, notes),
                trace.records(),
                groups,
                notes);
    }

    private List<Row> rows(String id, List<String> notes) {
        List<Row> rows = new ArrayList<>();
        try (Connection connection = options.database().connect()) {
            for (MappedTable table : options.tables().selectedIfAny(connection)) {
                rows.addAll(Sql.list(
                        connection,
                        "SELECT coalesce(%s, ''), coalesce(%s, ''), coalesce(to_char(%s AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS\"Z\"'), '') FROM %s WHERE %s LIMIT 10"
                                .formatted(
                                        table.text(ColumnRole.AGGREGATE_TYPE),
                                        table.text(ColumnRole.KEY),
                                        table.time().orElse("NULL::timestamptz"),
                                        table.name(),
                                        table.idIn(List.of(id))),
                        row -> new Row(table.id().unquoted(), row.getString(1), row.getString(2), row.getString(3))));
            }
        } catch (SQLException e) {
            notes.add("Cannot show the row: " + SqlErrors.firstLine(e));
        }
        return rows;
    }
}
