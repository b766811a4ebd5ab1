package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;

/**
 * What to compare. An empty filter selects everything.
 *
 * @param slots every slot that reads the tables
 * @param since the earliest creation time of a row
 * @param readSince the earliest time of a record
 * @param orderBy defaults to the commit time, if the server tracks it
 * @param client Kafka client properties
 * @param grace how long to wait for the slots; without a slot, the age at which a missing event is lost
 * @param tempFolder where rows and records are sorted
 */
public record VerifyOptions(
        DatabaseAddress database,
        OutboxTables tables,
        Optional<String> eventId,
        List<String> slots,
        Optional<Instant> since,
        Optional<Instant> until,
        Optional<Instant> readSince,
        List<String> aggregateTypes,
        Optional<OrderSource> orderBy,
        Properties client,
        EventTopics topics,
        boolean readUncommitted,
        Duration grace,
        Path tempFolder) {

    public VerifyOptions {
        slots = List.copyOf(slots);
        aggregateTypes = List.copyOf(aggregateTypes);
    }

    /** All rows of a pipeline, or only those with one id, whose order is then irrelevant. */
    public static VerifyOptions of(
            DatabaseAddress database,
            OutboxTables tables,
            Optional<String> eventId,
            List<String> slots,
            Properties client,
            EventTopics topics,
            Duration grace) {
        return new VerifyOptions(
                database,
                tables,
                eventId,
                slots,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                eventId.map(id -> new OrderSource.None()),
                client,
                topics,
                false,
                grace,
                Path.of(System.getProperty("java.io.tmpdir")));
    }

    /** The same, without a bound on what is read. */
    VerifyOptions withAllRecords() {
        return new VerifyOptions(
                database,
                tables,
                eventId,
                slots,
                since,
                until,
                Optional.empty(),
                aggregateTypes,
                orderBy,
                client,
                topics,
                readUncommitted,
                grace,
                tempFolder);
    }

    /** Whether every row of the table is compared. */
    boolean wholeTable() {
        return since.isEmpty()
                && until.isEmpty()
                && aggregateTypes.isEmpty()
                && shardFilter().isEmpty();
    }

    /** The condition for the rows of the slots, if each is a single shard. */
    Optional<String> shardFilter() {
        List<Shard> shards = slots.stream().map(Shard::of).toList();
        return !shards.isEmpty() && shards.stream().allMatch(Shard::isPartial)
                ? Optional.of(shards.stream().map(Shard::filter).collect(Collectors.joining(" OR ", "(", ")")))
                : Optional.empty();
    }
}
