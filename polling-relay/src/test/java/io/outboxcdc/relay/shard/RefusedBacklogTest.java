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
import io.outboxcdc.sql.internal.Backoff;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

/** Counts what a backlog of refused events costs, with a table in memory and a Kafka whose topics can be missing or denied. */
class RefusedBacklogTest {

    private static final int BATCH = 10;
    private static final String PREFIX = "outbox.event.";

    private final BlockedAggregates blocked =
            new BlockedAggregates(new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(60)));
    private final Set<String> missing = new HashSet<>();
    private final Set<String> denied = new HashSet<>();
    private final List<EventRow> written = new ArrayList<>();
    private final Set<EventRow> published = new LinkedHashSet<>();
    private EventRecords records = routedBy("aggregate_type");
    private int reads;
    private int failures;
    private int aborted;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUnusableTopicCostsOneRefusal(boolean isMissing) throws SQLException {
        (isMissing ? missing : denied).add(PREFIX + "order");
        write("order", 1_000);
        write("invoice", 5);

        drain();

        assertThat(published).hasSize(5);
        assertThat(failures).isOne();
        assertThat(aborted).isEqualTo(isMissing ? 0 : 1);
        assertThat(reads).isEqualTo(2);
    }

    @Test
    void aMissingDeadLetterTopicBlocksOnlyTheInvalidRowsAggregate() throws SQLException {
        missing.add("letters");
        write("order", 1, "order", null);
        write("order", 5);

        drain();

        assertThat(published).hasSize(4);
        assertThat(blocked.all()).containsExactly(new AggregateKey("order", "1"));
    }

    @Test
    void withAnotherRoutingColumnEachAggregateIsBlockedButInFewReads() throws SQLException {
        records = routedBy("route");
        missing.add(PREFIX + "order");
        write("order", 1_000);
        write("order", 1, "invoice", "{}");
        write("order", 1_000, "invoice", "{}");

        drain();

        assertThat(published).extracting(row -> row.aggregate().id()).containsExactly("1000");
        assertThat(failures).isEqualTo(1_000);
        assertThat(reads).as("reads, where a delivery takes 101").isLessThan(15);
    }

    @Test
    void aReadEndsWithTheBatchThatHoldsAnAggregate() throws SQLException {
        write("invoice", 3 * BATCH);
        List<EventRow> sent = new ArrayList<>();

        new ReadAhead(blocked, BATCH).publish(written, batch -> {
            sent.addAll(batch);
            return sent.size() < 2 * BATCH;
        });

        assertThat(sent).isEqualTo(written.subList(0, 2 * BATCH));
    }

    @Test
    void anotherFailureOfTheRetriedEventFreesItsType() throws SQLException {
        missing.add(PREFIX + "order");
        write("order", 5);
        drain();
        missing.clear();

        blocked.block(written.get(0).aggregate(), 1, 2, Instant.EPOCH);
        drain();

        assertThat(published).containsExactlyElementsOf(written.subList(1, 5));
    }

    @ParameterizedTest
    @ValueSource(strings = {"aggregate_type", "route"})
    void everyEventArrivesInOrderWhileTopicsComeAndGo(String column) throws SQLException {
        records = routedBy(column);
        Random random = new Random(1);
        for (int round = 0; round < 30; round++) {
            for (int n = 0; n < 100; n++) {
                write(
                        "t" + random.nextInt(3),
                        random.nextInt(40),
                        "t" + random.nextInt(3),
                        random.nextInt(20) == 0 ? null : "{}");
            }
            for (Set<String> unusable : List.of(missing, denied)) {
                unusable.clear();
                Stream.of(PREFIX + "t0", PREFIX + "t1", PREFIX + "t2", "letters")
                        .filter(topic -> random.nextInt(4) == 0)
                        .forEach(unusable::add);
            }
            List.copyOf(blocked.all()).stream()
                    .filter(each -> random.nextInt(3) == 0)
                    .forEach(blocked::release);
            drain();
        }
        missing.clear();
        denied.clear();
        List.copyOf(blocked.all()).forEach(blocked::release);
        drain();

        assertThat(failures).isPositive();
        assertThat(published.stream().collect(groupingBy(EventRow::aggregate)))
                .isEqualTo(written.stream().collect(groupingBy(EventRow::aggregate)));
    }

    private void drain() throws SQLException {
        ReadAhead readAhead = new ReadAhead(blocked, BATCH);
        while (true) {
            List<EventRow> next = written.stream()
                    .filter(row -> !published.contains(row) && !blocked.covers(row.aggregate()))
                    .limit(readAhead.rows())
                    .toList();
            if (next.isEmpty()) {
                return;
            }
            reads++;
            readAhead.publish(next, this::publish);
        }
    }

    private boolean publish(List<EventRow> events) throws SQLException {
        Batch batch = Batch.of(
                events,
                records,
                (topic, partition) -> Optional.of(topic).filter(missing::contains),
                Instant.EPOCH,
                false,
                records.routesByType());
        new BatchSender(this::transaction, new KnownRefusals(new ClientSettings(Map.of())), Duration.ofMinutes(1))
                .send(batch);
        failures += batch.failures().size();
        blocked.add(batch, Instant.EPOCH);
        return true;
    }

    private Map<Integer, Exception> transaction(Batch.Part part) {
        Map<Integer, Exception> refused = new HashMap<>();
        for (int i = 0; i < part.records().size(); i++) {
            String topic = part.records().get(i).topic();
            if (denied.contains(topic)) {
                refused.put(i, new TopicAuthorizationException(Set.of(topic)));
            }
        }
        if (refused.isEmpty()) {
            part.rows().forEach(row -> assertThat(published.add(row)).isTrue());
        } else {
            aborted++;
        }
        return refused;
    }

    private void write(String type, int aggregates) {
        for (int n = 0; n < aggregates; n++) {
            write(type, n, type, "{}");
        }
    }

    /** A row without a payload becomes a dead letter. */
    private void write(String type, int aggregate, String route, @Nullable String payload) {
        String id = new UUID(1, written.size()).toString();
        String key = String.valueOf(aggregate);
        written.add(new EventRow(
                written.size() + 1,
                id,
                new AggregateKey(type, key),
                0,
                Instant.EPOCH,
                Stream.<Object>of(id, type, key, payload, route).toList(),
                Map.of()));
    }

    private static EventRecords routedBy(String column) {
        List<OutboxColumn> columns = List.of(
                new OutboxColumn("id", ColumnType.UUID),
                new OutboxColumn("aggregate_type", ColumnType.TEXT),
                new OutboxColumn("aggregate_id", ColumnType.TEXT),
                new OutboxColumn("payload", ColumnType.JSON),
                new OutboxColumn("route", ColumnType.TEXT));
        return new EventRecords(
                new ChangeRecords(columns, "outbox", "shop", Map.of(), TableName.OUTBOX),
                Map.of("dead.letter.topic", "letters", "route.by.field", column));
    }
}
