package io.outboxcdc.it.repair;

import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** A replay leaves the newest event as its key's last value, wherever the topic may be compacted. */
@Tag("full")
class CompactedReplayIT extends OperatedPipeline {

    /** The test reads records that compaction could otherwise remove. */
    private static final Map<String, String> COMPACTED =
            Map.of("cleanup.policy", "compact", "min.compaction.lag.ms", "3600000");

    @BeforeAll
    static void deploy() {
        deployConnector();
    }

    @Test
    void onlyInACompactedTopicTheAggregatesLaterEventsFollow() throws Exception {
        kafka().createTopic("outbox.event.price", COMPACTED);
        List<UUID> prices = write("price", 3);
        delivered(OutboxRow.of("price").key("other"));
        List<UUID> orders = write("order", 3);

        run(0, "replay --yes " + prices.get(1) + " " + orders.get(1));

        assertThat(after(4, "price")).isEqualTo(prices.subList(1, 3));
        assertThat(after(3, "order")).containsExactly(orders.get(1));
    }

    @Test
    void aLaterEventFollowsEvenIfItWasReplayedUnderThatName() throws Exception {
        kafka().createTopic("outbox.event.stock", COMPACTED);
        List<UUID> ids = write("stock", 2);

        run(0, "replay --yes --name=same " + ids.get(1));
        run(0, "replay --yes --name=same " + ids.get(0));

        assertThat(after(2, "stock")).containsExactly(ids.get(1), ids.get(0), ids.get(1));
    }

    @Test
    void anEventThatIsWrittenDuringTheReplayComesLast() throws Exception {
        kafka().createTopic("outbox.event.rate", COMPACTED);
        List<UUID> ids = write("rate", 4);

        Outboxctl replay = Outboxctl.startWith(environment(), "replay", "--yes", "--rate=1", "--aggregate-type=rate");
        replay.awaitLine("Replayed 1 of", SOON);
        UUID newest = outbox.insert(OutboxRow.of("rate").key("1"));
        replay.expect(0, SOON);

        assertThat(after(4, "rate")).containsSubsequence(ids).endsWith(newest);
    }

    @Test
    void withoutKafkaAnyTopicMayBeCompacted() throws Exception {
        kafka().createTopic("outbox.event.limit", COMPACTED);
        List<UUID> ids = write("limit", 2);
        Map<String, String> blind = new HashMap<>(environment());
        blind.remove("KAFKA_BOOTSTRAP_SERVERS");

        Outboxctl.run(blind, "replay", "--yes", ids.get(0).toString()).expect(0);
        ids.addAll(write("limit", 1));

        assertThat(after(2, "limit")).isEqualTo(ids);
    }

    private static List<UUID> write(String type, int events) throws SQLException {
        List<UUID> ids = new ArrayList<>();
        while (ids.size() < events) {
            ids.add(delivered(OutboxRow.of(type).key("1")));
        }
        return ids;
    }

    /** The ids of a topic's later records, from whichever partitions. */
    private static List<UUID> after(int records, String type) {
        List<UUID> ids = topics.idsOf("outbox.event." + type);
        return ids.subList(records, ids.size());
    }
}
