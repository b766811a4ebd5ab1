package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.OutboxStores;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Receipt;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SHARD;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;

/**
 * The Kafka cluster to which a pipeline delivers, according to its database. The relay records it in its shard table. A connector
 * records it in a <em>receipt</em>, a JSON value in its slot's row of the slot registry. Immutable; {@link #read} changes nothing.
 *
 * @param ids the clusters that count as the pipeline's own: that of the last delivery and, during a move, the new one
 * @param topics the ids of topics by name, of which the first cluster must have one; empty if they prove nothing
 * @param recordMove the statement that records another cluster, with {@link #NEW_ID} for its id
 */
public record RecordedCluster(String subject, List<String> ids, Map<String, String> topics, String recordMove) {

    static final String NEW_ID = "<cluster>";

    /** The relay publishes a table whose {@code published_at} has no default. With a default, it ignores new rows. */
    private static final String IS_RELAYED = """
            SELECT FROM pg_attribute a JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace
            WHERE nspname = ? AND relname = ? AND attname = 'published_at' AND NOT atthasdef""";

    /** Rows are read as JSON, because older scripts lack columns. */
    private static final String OF_RELAY =
            "SELECT DISTINCT id FROM %s s, jsonb_extract_path_text(to_jsonb(s), 'kafka_cluster') id WHERE id <> ''";

    /**
     * Returns a row (slot, cluster id) for each of three keys that a receipt has, in this order: {@code cluster} received the events,
     * a task found them missing in {@code loss_cluster}, and the operator named {@code moved_to}. Two arrays follow, of the receipt's
     * topics and their ids. After a move to a cluster of the same id, the topics no longer count.
     */
    private static final String OF_RECEIPTS = """
            SELECT j ->> 'slot_name', valid ->> k.key, coalesce(names, '{}') AS names, coalesce(ids, '{}') AS ids
            FROM %s r, to_jsonb(r) j, LATERAL (SELECT %s) AS checked (valid),
                unnest('{cluster,loss_cluster,moved_to}'::text[]) WITH ORDINALITY k (key, place),
                LATERAL (SELECT array_agg(t.key) AS names, array_agg(id) AS ids FROM jsonb_each_text(valid -> 'topics') t, split_part(value, ' ', 1) id
                    WHERE id <> '' AND valid -> 'moved_to' IS DISTINCT FROM valid -> 'cluster') AS topics
            WHERE valid ->> 'cluster' <> '' AND valid ->> k.key <> '' ORDER BY place, 1""";

    private static final String TOPICS_OF_RELAY = """
            SELECT key, id FROM %s s, jsonb_each_text(nullif(to_jsonb(s) -> 'kafka_topics', 'null')), split_part(value, ' ', 1) id
            WHERE shard = 0 AND id <> ''""";

    /** The record of whichever publishes the tables: the relay, or the connector of these slots and their shards. */
    public static Optional<RecordedCluster> read(Connection connection, List<String> slots, List<TableName> tables)
            throws SQLException {
        return read(new OutboxStores(connection), slots, tables);
    }

    public static Optional<RecordedCluster> read(OutboxStores stores, List<String> slots, List<TableName> tables)
            throws SQLException {
        Connection connection = stores.connection();
        for (TableName table : tables) {
            StoredTable shards = stores.of(table).table(SHARD);
            if (shards.isReadable() && Sql.hasRows(connection, IS_RELAYED, table.schema(), table.table())) {
                List<String> ids = Sql.texts(connection, OF_RELAY.formatted(shards.sql()));
                Map<String, String> topics = topics(connection, TOPICS_OF_RELAY.formatted(shards.sql()));
                String recordMove = "UPDATE " + shards.sql() + " SET kafka_cluster = " + NEW_ID
                        + (topics.isEmpty() ? ";" : ", kafka_topics = NULL;");
                return ids.isEmpty()
                        ? Optional.empty()
                        : Optional.of(new RecordedCluster("table " + table.unquoted(), ids, topics, recordMove));
            }
        }
        // The slot of an outbox without a registry may be registered in the default one.
        for (TableName table : Stream.concat(tables.stream(), Stream.of(TableName.OUTBOX))
                .distinct()
                .toList()) {
            StoredTable registry = stores.of(table).table(SLOT);
            Optional<RecordedCluster> found =
                    registry.isReadable() ? ofReceipts(connection, registry, slots) : Optional.empty();
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private static Optional<RecordedCluster> ofReceipts(Connection connection, StoredTable registry, List<String> slots)
            throws SQLException {
        List<String> pipelines =
                slots.stream().map(slot -> Shard.of(slot).base()).toList();
        List<String> slotsWithReceipt = new ArrayList<>();
        List<String> ids = new ArrayList<>();
        Map<String, String> topics = new HashMap<>();
        Sql.forEach(connection, OF_RECEIPTS.formatted(registry.sql(), Receipt.IF_VALID), row -> {
            String slot = row.getString(1);
            if (slot != null && pipelines.contains(Shard.of(slot).base())) {
                if (slotsWithReceipt.isEmpty()) {
                    List<String> names = Sql.array(row, "names");
                    List<String> topicIds = Sql.array(row, "ids");
                    IntStream.range(0, names.size()).forEach(i -> topics.put(names.get(i), topicIds.get(i)));
                }
                slotsWithReceipt.add(slot);
                ids.add(row.getString(2));
            }
        });
        if (slotsWithReceipt.isEmpty()) {
            return Optional.empty();
        }
        // The ids of all shards count, so it is enough to record a move in one slot's receipt.
        String slot = slotsWithReceipt.get(0);
        String recordMove = "UPDATE " + registry.sql() + " SET receipt = receipt || jsonb_build_object('moved_to', "
                + NEW_ID + ") WHERE slot_name = " + Sql.literal(slot) + ";";

        // One topic can be deleted by accident, and its recovery must not be refused. The heartbeats have a second one.
        return Optional.of(new RecordedCluster(
                "slot " + slot, ids.stream().distinct().toList(), topics.size() > 1 ? topics : Map.of(), recordMove));
    }

    private static Map<String, String> topics(Connection connection, String query) throws SQLException {
        return Sql.list(connection, query, row -> Map.entry(row.getString(1), row.getString(2))).stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
