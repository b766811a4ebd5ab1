package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.ledger.Position;
import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.rule.Route;
import io.outboxcdc.delivery.topic.TopicLog;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Numbers the kinds of rows and records, because the ledger sorts only fixed-size items. Not thread-safe. */
final class Labels {

    /** {@code facts} has one bit for each {@link Fact} that the database knows about the row. */
    record Row(Route route, int facts, int replays) {

        Set<Fact> known() {
            Set<Fact> known = EnumSet.allOf(Fact.class);
            known.removeIf(fact -> (facts & bit(fact)) == 0);
            return known;
        }
    }

    /** Replays and dead letters have lanes of their own, since their order is not checked. */
    private record Lane(TopicPartition partition, boolean letter, int replays) {}

    private final Map<Object, Integer> numbers = new HashMap<>();
    private final List<Row> rows = new ArrayList<>();
    private final List<Lane> lanes = new ArrayList<>();

    /** SQL for {@link Row#facts}. */
    static String bits(Map<Fact, String> conditions) {
        return conditions.entrySet().stream()
                .map(fact -> " + CASE WHEN " + fact.getValue() + " THEN " + bit(fact.getKey()) + " ELSE 0 END")
                .collect(Collectors.joining("", "0", ""));
    }

    int of(Row row) {
        return number(row, rows);
    }

    Row row(int label) {
        return rows.get(label);
    }

    List<Row> rows() {
        return rows;
    }

    Position of(ConsumerRecord<?, ?> record, boolean letter, int replays) {
        Lane lane = new Lane(TopicLog.partition(record), letter, replays);
        return new Position(number(lane, lanes), record.offset());
    }

    /** Whether a record accounts for a row: a dead letter, or the row's latest replay in the row's own destination. */
    boolean counts(int label, Position at) {
        Row row = rows.get(label);
        Lane lane = lanes.get(at.lane());
        return lane.letter()
                || (lane.replays() >= row.replays()
                        && row.route().accepts(lane.partition().topic()));
    }

    FindingSink.Place place(Position at) {
        TopicPartition partition = lanes.get(at.lane()).partition();
        return new FindingSink.Place(partition.topic(), partition.partition(), at.offset());
    }

    private <T> int number(T item, List<T> all) {
        return numbers.computeIfAbsent(item, first -> {
            all.add(item);
            return all.size() - 1;
        });
    }

    @SuppressWarnings("EnumOrdinal") // The bits are never stored.
    private static int bit(Fact fact) {
        return 1 << fact.ordinal();
    }
}
