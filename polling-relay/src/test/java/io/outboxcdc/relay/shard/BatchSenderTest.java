package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.change.ChangeRecords;
import io.outboxcdc.relay.change.ColumnType;
import io.outboxcdc.relay.change.OutboxColumn;
import io.outboxcdc.relay.core.AggregateKey;
import io.outboxcdc.relay.core.EventRow;
import io.outboxcdc.relay.publish.ClientSettings;
import io.outboxcdc.relay.publish.EventRecords;
import io.outboxcdc.relay.publish.KnownRefusals;
import io.outboxcdc.sql.TableName;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.Test;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** Acts as a Kafka whose refusal of one record also fails the later ones of its transaction, with the same error. */
class BatchSenderTest implements BatchSender.Transactions {

    private static final String HEALTHY = "{}";
    private static final String INVALID = "[]";
    private static final String LARGE = '"' + "x".repeat(500) + '"';

    private final EventRecords records = new EventRecords(
            new ChangeRecords(
                    List.of(
                            new OutboxColumn("id", ColumnType.UUID),
                            new OutboxColumn("aggregate_type", ColumnType.TEXT),
                            new OutboxColumn("aggregate_id", ColumnType.TEXT),
                            new OutboxColumn("payload", ColumnType.JSON)),
                    "outbox",
                    "shop",
                    Map.of(),
                    TableName.OUTBOX),
            Map.of("dead.letter.topic", "letters"));
    private final List<EventRow> written = new ArrayList<>();
    private final List<EventRow> published = new ArrayList<>();
    private int aborted;
    private int attempts;

    @Test
    void aBatchOfOversizedEventsCostsFewTransactionsAndPostponesNoHealthyEvent() throws SQLException {
        for (int n = 1_000; n < 3_000; n++) {
            write("order", n, n % 10 == 9 ? HEALTHY : LARGE);
        }

        Batch batch = send();

        assertThat(published).hasSize(200);
        assertThat(batch.failures()).hasSize(1_800);
        assertThat(aborted).isLessThan(20);
    }

    @Test
    void retriesThatFailAgainCostThreeTransactions() throws SQLException {
        attempts = 1;
        for (int n = 1_000; n < 3_000; n++) {
            write("order", n, LARGE);
        }

        assertThat(send().failures()).hasSize(2_000);
        assertThat(aborted).isEqualTo(3);
    }

    @Test
    void aTopicThatKeepsRefusingForAnotherReasonIsPostponedAndTheOthersArePublished() throws SQLException {
        for (int n = 0; n < 2_000; n++) {
            write(n < 1_800 ? "order" : "invoice", n, n < 1_800 ? INVALID : HEALTHY);
        }

        Batch batch = send();

        assertThat(published).hasSize(200);
        assertThat(batch.failures().size() + batch.postponed().size()).isEqualTo(1_800);
        assertThat(aborted).isLessThan(30);
    }

    @Test
    void manyRefusingTopicsEndTheBatchEarly() throws SQLException {
        for (int n = 0; n < 500; n++) {
            write("type" + n, n, INVALID);
        }

        Batch batch = send();

        assertThat(batch.failures().size() + batch.postponed().size()).isEqualTo(500);
        assertThat(aborted).isLessThan(50);
    }

    @Test
    void aFewRefusalsPostponeNothing() throws SQLException {
        for (int n = 0; n < 2_000; n++) {
            write("order", n, n % 400 == 7 ? INVALID : HEALTHY);
        }

        assertThat(send().postponed()).isEmpty();
        assertThat(published).hasSize(1_995);
    }

    @Test
    void eachAggregateIsPublishedInOrderUpToAnEventThatFailedOrWasPostponed() throws SQLException {
        Random random = new Random(1);
        for (int round = 0; round < 100; round++) {
            written.clear();
            published.clear();
            attempts = round % 2;
            int oneIn = 2 + random.nextInt(20);
            for (int n = 0; n < 200; n++) {
                String refused = random.nextBoolean() ? LARGE : INVALID;
                write("type" + random.nextInt(3), random.nextInt(20), random.nextInt(oneIn) == 0 ? refused : HEALTHY);
            }

            Batch batch = send();

            Set<AggregateKey> stopped = new HashSet<>();
            List<EventRow> expected = new ArrayList<>();
            for (EventRow row : written) {
                if (batch.failures().containsKey(row) || batch.postponed().contains(row)) {
                    stopped.add(row.aggregate());
                } else if (!stopped.contains(row.aggregate())) {
                    expected.add(row);
                }
            }
            assertThat(published).isEqualTo(expected);
            assertThat(batch.failures().keySet()).noneMatch(row -> row.values().contains(HEALTHY));
        }
    }

    private void write(String type, int aggregate, String payload) {
        String id = new UUID(1, written.size()).toString();
        String key = String.valueOf(aggregate);
        written.add(new EventRow(
                written.size() + 1,
                id,
                new AggregateKey(type, key),
                attempts,
                Instant.EPOCH,
                List.of(id, type, key, payload),
                Map.of()));
    }

    private Batch send() throws SQLException {
        Batch batch = Batch.of(written, records, (topic, partition) -> Optional.empty(), Instant.EPOCH, false, true);
        KnownRefusals known = new KnownRefusals(new ClientSettings(Map.of("compression.type", "none")));
        new BatchSender(this, known, Duration.ofMinutes(1)).send(batch);
        return batch;
    }

    @Override
    public Map<Integer, Exception> publish(Batch.Part part) {
        Map<Integer, Exception> refused = new HashMap<>();
        Exception error = null;
        for (int i = 0; i < part.rows().size(); i++) {
            List<?> values = part.rows().get(i).values();
            if (error == null && !values.contains(HEALTHY)) {
                error = values.contains(LARGE) ? new RecordTooLargeException() : new InvalidRecordException("invalid");
            }
            if (error != null) {
                refused.put(i, error);
            }
        }
        if (error == null) {
            published.addAll(part.rows());
        } else {
            aborted++;
        }
        return refused;
    }
}
