package io.outboxcdc.operations.redrive;

import io.outboxcdc.delivery.checkpoint.Checkpoints;
import io.outboxcdc.delivery.topic.EventId;
import io.outboxcdc.delivery.topic.HeaderText;
import io.outboxcdc.delivery.topic.IdFilter;
import io.outboxcdc.delivery.topic.RecordTable;
import io.outboxcdc.delivery.topic.RecordTable.Field;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.kafka.RecordText;
import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.Sql;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Owns the temporary table {@code sent}: the published records that may share an id or a key with a planned event.
 *
 * <ul>
 *   <li>{@code topic}, and {@code record_key} as {@link #key} spells it
 *   <li>{@code id}: the id header, and {@code is_uuid}: whether that alone identifies an event
 *   <li>{@code millis}: the capture time, or the largest value if records have none
 *   <li>{@code replayed}: whether the record comes from a replay
 * </ul>
 */
record SentRecords(LetterSource source) {
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(10);

    /** The record's key in hexadecimal, because it can be binary. */
    static String key(ConsumerRecord<?, ?> record) {
        return HexFormat.of().formatHex(RecordText.key(record).getBytes(UTF_8));
    }

    /** Adds the records of these topics, starting at the last of the checkpoints. */
    void load(List<String> topics, Checkpoints start) throws SQLException {
        IdFilter filter = idsAndKeys();
        long since = Sql.number(source.connection(), "SELECT min(millis) FROM plan") - CLOCK_SKEW.toMillis();
        boolean timed = hasCaptureTimes();
        Map<TopicPartition, Long> offsets = start.isEmpty() ? Map.of() : start.starts();
        List<Range> ranges = source.kafka().ranges(topics).stream()
                .map(range -> range.from(offsets.getOrDefault(range.partition(), 0L)))
                .toList();
        RecordTable sent = new RecordTable(
                source.connection(),
                "sent",
                List.of(
                        Field.of("topic", "text", ConsumerRecord::topic),
                        Field.of("record_key", "text", SentRecords::key),
                        Field.of("id", "text", HeaderText::id),
                        Field.of(
                                "is_uuid",
                                "boolean",
                                record -> EventId.parse(HeaderText.id(record)).isPresent()),
                        Field.of("millis", "bigint", record -> timed ? record.timestamp() : Long.MAX_VALUE),
                        Field.of(
                                "replayed",
                                "boolean",
                                record -> record.headers().lastHeader(HeaderText.REPLAY) != null)));
        sent.createIfAbsent();
        // One partition at a time, because this reader keeps the payloads of a fetch.
        for (Range range : timed ? source.log().since(ranges, Instant.ofEpochMilli(since)) : ranges) {
            sent.load(
                    source.log(),
                    List.of(range),
                    record -> filter.mayContain(HeaderText.id(record)) || filter.mayContain(key(record)),
                    read -> source.progress()
                            .say(Words.count(read, "published event") + " checked in " + range.partition()));
        }
        source.execute("ANALYZE sent");
    }

    /**
     * Whether record timestamps are capture times. With a timestamp column, a record's time says nothing about when it was
     * published.
     */
    boolean hasCaptureTimes() {
        return source.tables().stream()
                .allMatch(table -> table.find(ColumnRole.TIMESTAMP).isEmpty());
    }

    /** A fixed-size filter of the planned events' ids and keys. A false match only costs a row in {@code sent}. */
    private IdFilter idsAndKeys() throws SQLException {
        IdFilter filter = new IdFilter(1 << 26);
        Sql.stream(
                source.connection(),
                "SELECT unnest(ARRAY[event, record_key]) FROM plan",
                row -> filter.add(row.getString(1)));

        return filter;
    }
}
