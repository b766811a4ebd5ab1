package io.outboxcdc.delivery.checkpoint;

import io.outboxcdc.delivery.checkpoint.AuditEvidence.Row;
import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.Transactions;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import io.outboxcdc.pipeline.model.Destination;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.AuditFindingsTable;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_MARK;

/**
 * The partitions that have lost records which the audit had read, through a deleted topic or a truncated log. It says nothing
 * about other partitions.
 *
 * @param lost their positions at the last checkpoint
 * @param since the last complete checkpoint at which they are intact; rows of transactions from it up to {@code until} are affected
 * @param starts their positions at that checkpoint, as are {@code ends}
 */
public record LogLoss(LogPositions lost, long since, long until, LogPositions starts, LogPositions ends) {

    public static final LogLoss NONE = new LogLoss(LogPositions.NONE, 0, 0, LogPositions.NONE, LogPositions.NONE);

    /** Compares Kafka with the checkpoints of the audit that is stored beside {@code home}. */
    public static LogLoss find(Connection connection, TableName home, String pipeline, TopicLog log, EventTopics topics)
            throws SQLException, InterruptedException {
        // An incomplete checkpoint may precede the records of backdated rows without having read them.
        List<Long> newestFirst = Sql.list(
                connection,
                "SELECT before_xid FROM (SELECT before_xid, complete, max(before_xid) OVER () AS last FROM "
                        + AUDIT_MARK.sql(connection, home)
                        + " WHERE pipeline = ? AND xmin = written_xid) AS mark WHERE complete OR before_xid = last ORDER BY 1 DESC",
                row -> row.getLong(1),
                pipeline);
        if (newestFirst.isEmpty()) {
            return NONE;
        }
        long last = newestFirst.get(0);
        // Read the checkpoint first, so that the ranges are not older than it.
        LogPositions latest = positions(connection, home, pipeline, "ends", last);
        List<Range> ranges = log.ranges(topics, latest.readTopics()::contains);
        LogPositions lost = latest.lostIn(log, ranges, topics, Set.of());
        if (lost.isEmpty()) {
            return NONE;
        }
        for (long xid : newestFirst.subList(1, newestFirst.size())) {
            LogPositions ends =
                    positions(connection, home, pipeline, "ends", xid).within(lost);
            if (ends.holdIn(log, ranges, topics)) {
                LogPositions starts = positions(connection, home, pipeline, "starts", xid);
                return new LogLoss(lost, Math.max(xid, last - Transactions.MAX_AGE), last, starts.within(lost), ends);
            }
        }
        long first = Math.max(newestFirst.getLast(), last - Transactions.MAX_AGE);
        return new LogLoss(lost, first, last, LogPositions.NONE, LogPositions.NONE);
    }

    /** Reads the column {@code starts} or {@code ends} of a checkpoint. */
    public static LogPositions positions(
            Connection connection, TableName home, String pipeline, String column, long xid) throws SQLException {
        return Sql.first(
                        connection,
                        "SELECT " + column + " FROM " + AUDIT_MARK.sql(connection, home)
                                + " WHERE pipeline = ? AND before_xid = ?",
                        row -> LogPositions.parse(row.getString(1)),
                        pipeline,
                        xid)
                .orElseThrow(() -> new OperationException("a monitor has replaced the audit's checkpoint; retry"));
    }

    public boolean isEmpty() {
        return lost.isEmpty();
    }

    /** The SQL conditions for the rows that this loss affects, in a new map that the caller may change. */
    Map<Fact, Function<Row, String>> conditions(
            Connection connection, Pipeline pipeline, List<MappedTable> tables, AuditFindingsTable findings)
            throws SQLException {
        Map<Fact, Function<Row, String>> conditions = new EnumMap<>(Fact.class);
        if (isEmpty()) {
            return conditions;
        }
        // The rows of the transactions in [since, until). A held event counts from its release instead.
        Function<Row, String> affected = row -> "NOT %s AND (%s OR %s)"
                .formatted(
                        Transactions.since(row.xact(), until),
                        Transactions.since(row.xact(), since),
                        findings.lists(row.id(), "state = 'held' AND released_xid >= " + since));
        List<String> types = new ArrayList<>();
        for (MappedTable table : tables) {
            for (String type : Sql.texts(connection, table.types(affected.apply(Row.of(table))))) {
                Optional<Destination> destination = pipeline.chain().events(table.router(), type);
                if (destination.isPresent() && affectsAny(destination.get().topics())) {
                    types.add(type);
                }
            }
        }
        conditions.put(
                Fact.LOST_BY_KAFKA, row -> row.type() + Sql.isAnyOf(types, "text") + " AND " + affected.apply(row));
        if (affectsAny(pipeline.deadLetterTopics())) {
            // The audit accepts a dead letter in place of a record, so a row of any type may have lost its proof.
            conditions.put(Fact.LETTERS_LOST, row -> Transactions.since(row.xact(), since));
        }
        return conditions;
    }

    private boolean affectsAny(Collection<String> topics) {
        return lost.names().stream().anyMatch(topic -> Destination.matches(topics, topic));
    }
}
