package io.outboxcdc.operations.replay;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.Sql;
import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.List;
import java.util.StringJoiner;

/** Which events to replay. An event must match every criterion that is given, and any value of a list. */
public record ReplaySelection(
        List<String> ids,
        List<String> types,
        List<String> keys,
        @Nullable Instant since,
        @Nullable Instant until) {

    boolean needsTime() {
        return since != null || until != null;
    }

    String condition(MappedTable table) {
        StringJoiner all = new StringJoiner(" AND ");
        if (!ids.isEmpty()) {
            all.add(table.idIn(ids));
        }
        if (!types.isEmpty()) {
            all.add(table.text(ColumnRole.AGGREGATE_TYPE) + Sql.isAnyOf(types, "text"));
        }
        if (!keys.isEmpty()) {
            all.add(table.text(ColumnRole.KEY) + Sql.isAnyOf(keys, "text"));
        }
        if (since != null) {
            all.add(table.time().orElseThrow() + " >= " + Sql.timestamp(since));
        }
        if (until != null) {
            all.add(table.time().orElseThrow() + " < " + Sql.timestamp(until));
        }
        return all.toString();
    }
}
