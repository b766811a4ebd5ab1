package io.outboxcdc.delivery.audit;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.slot.ComparisonMark;
import io.outboxcdc.pipeline.postgres.slot.ComparisonResult;
import io.outboxcdc.pipeline.postgres.slot.PublicationChange;
import io.outboxcdc.sql.TableName;

import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/** Runs the comparison that retention waits for after a change of the publication, for an installation without a monitor. */
public record ChangedPublication(Connection connection, DatabaseAddress database, Properties kafka, PrintWriter err) {

    private static final String IS_READ = "SELECT FROM pg_replication_slots WHERE slot_name = ? AND active";

    /** A failure is only reported, because writers need new partitions. */
    public void compare(Pipeline pipeline) throws InterruptedException {
        try {
            for (Shard shard : pipeline.slot().map(slot -> Shard.of(slot).all()).orElse(List.of())) {
                compare(shard.isPartial() ? pipeline.ofShard(shard) : pipeline, shard.slot());
            }
        } catch (SQLException | OperationException e) {
            err.println("warning: cannot check whether the publication was changed: " + Audit.describe(e));
        }
    }

    private void compare(Pipeline pipeline, String slot) throws SQLException, InterruptedException {
        OutboxTables outboxes = OutboxTables.of(Optional.of(pipeline));
        List<TableName> tables = outboxes.routed(connection);
        Optional<Long> since = new ComparisonMark(connection, slot).read(tables).before();
        long changed = PublicationChange.read(connection, pipeline.publication().orElse(""), tables)
                .last();
        if (since.isEmpty() || changed < since.get() || !Sql.hasRows(connection, IS_READ, slot)) {
            return;
        }
        // A comparison passes over the rows that a filter excludes, and only the monitor knows whether it is intended.
        if (outboxes.selected(connection).stream().map(MappedTable::rowFilter).anyMatch(Optional::isPresent)) {
            return;
        }
        PublicationComparison comparison =
                new PublicationComparison(database, pipeline, slot, kafka, new ProgressLog(err));
        ComparisonResult result = comparison.since(since.get());
        String prefix = "warning: the publication of slot " + slot + " was changed, and ";
        switch (result) {
            case ComparisonResult.Complete complete -> comparison.record(complete);
            case ComparisonResult.Missing(long events) ->
                err.println(prefix + "Kafka lacks " + Words.count(events, "event")
                        + ". Run outboxctl slot recover for its connector.");
            case ComparisonResult.Undecided(String reason) ->
                err.println(prefix + "the comparison with Kafka is undecided: " + reason);
        }
    }
}
