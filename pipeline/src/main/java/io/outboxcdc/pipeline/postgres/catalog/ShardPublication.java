package io.outboxcdc.pipeline.postgres.catalog;

import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.sql.TableName;

import java.util.Map;
import java.util.Optional;

/**
 * A shard's publication, and the slot of the same name.
 *
 * @param filters the condition for inserts, by table: {@code true} for all rows, and empty while the table is locked
 * @param slotUsable whether the slot exists in this database and is not lost
 */
public record ShardPublication(
        Shard shard, Phase phase, Map<TableName, Optional<String>> filters, boolean slotUsable, boolean slotActive) {

    /** Always {@code OPEN}, except while the number of shards changes. */
    public enum Phase {
        /** Takes no rows yet. */
        PREPARED,
        OPEN,
        /** Takes no more rows, and the last ones are not known to be delivered. */
        DRAINING,
        DRAINED
    }

    public Optional<String> filter(TableName table) {
        return filters.getOrDefault(table, Optional.of("false"));
    }
}
