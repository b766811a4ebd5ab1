package io.outboxcdc.operations.verify;

import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.operations.table.OutboxTables;
import io.outboxcdc.operations.topic.EventTopics;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;

/**
 * What is to be compared.
 *
 * @param tables the outbox tables
 * @param eventId restricts the comparison to one event
 * @param slots every slot that reads the table
 * @param since rows created from then on; all without it
 * @param until rows created before then; all without it
 * @param readSince records that are older are not read; all are without it
 * @param aggregateTypes rows of these types; all when empty
 * @param orderBy what says the order; without it the commit time if the server keeps it
 * @param client properties of Kafka clients, the servers among them
 * @param topics where events and dead letters are
 * @param readUncommitted whether records of open and aborted transactions count
 * @param grace how long the slots may take to confirm what was committed; without a slot, how long an event may take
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

    /** A copy of the lists. */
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
    VerifyOptions readingAll() {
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
