package io.outboxcdc.router;

import io.debezium.time.Timestamp;
import io.outboxcdc.router.internal.link.TaskLink;
import io.outboxcdc.router.internal.link.TaskThread;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.router.internal.smt.topic.TopicLimits;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

import static io.outboxcdc.router.OutboxRow.CAPTURED_AT;
import static io.outboxcdc.router.OutboxRow.aRow;
import static org.assertj.core.api.Assertions.assertThat;

/** A row that Kafka would reject becomes a dead letter, also in a router that has just started. */
class TopicCatalogRoutingTest {

    private static final String ORDERS = "outbox.event.Order";
    private static final String DEAD_LETTERS = "outbox.dead-letter";
    private static final TopicLimits STRICT = new TopicLimits(65_536, 2, true, 600_000, 1_000);

    private final Map<String, TopicLimits> topics = new HashMap<>();
    private final Map<String, TopicLimits> justChanged = new HashMap<>();
    private final Set<String> written = new HashSet<>();

    @BeforeEach
    void bind() {
        TopicCatalog catalog = new TopicCatalog() {
            @Override
            public Set<String> names() {
                return Set.copyOf(topics.keySet());
            }

            @Override
            public Set<String> written() {
                return written;
            }

            @Override
            public boolean listsEventTopics() {
                return true;
            }

            @Override
            public TopicLimits limits(String topic) {
                return topics.getOrDefault(topic, TopicLimits.UNKNOWN);
            }

            @Override
            public TopicLimits freshLimits(String topic) {
                return justChanged.getOrDefault(topic, limits(topic));
            }
        };
        TaskThread.bind(new TaskLink() {
            @Override
            public TopicCatalog topics() {
                return catalog;
            }
        });
    }

    @AfterEach
    void unbind() {
        TaskThread.unbind();
    }

    @Test
    void aNameCollidesWithAnExistingTopicUntilThatIsDeleted() {
        topics.put("outbox.event.we_ird", STRICT);
        RouterUnderTest router = RouterUnderTest.asShipped();

        router.refuse(ofType("we.ird"), DeadLetterReason.TOPIC_COLLIDES);
        topics.clear();
        assertThat(router.route(ofType("we.ird")).topic()).isEqualTo("outbox.event.we.ird");
    }

    @Test
    void theCapCountsTheConnectorsEarlierEventTopicsAndNeverRejectsOne() {
        Set.of(ORDERS, DEAD_LETTERS, "unrelated").forEach(topic -> topics.put(topic, STRICT));
        written.addAll(topics.keySet());
        RouterUnderTest router = RouterUnderTest.asShipped("route.topic.max.count", "3");

        for (int i = 0; i < 2_000; i++) {
            router.route(ofType("t" + i));
        }

        assertThat(router.counts.countOf(DeadLetterReason.TOO_MANY_TOPICS)).isEqualTo(1_998);
        assertThat(router.route(aRow()).topic()).isEqualTo(ORDERS);
        assertThat(router.route(ofType("t0")).topic()).isEqualTo("outbox.event.t0");
        topics.put("outbox.event.t1999", STRICT);
        assertThat(router.route(ofType("t1999")).topic()).isEqualTo("outbox.event.t1999");
    }

    @ParameterizedTest
    @CsvSource({"outbox.event., 1, 99", "outbox.event., 100, 0", "outbox.event., 150, 100", "'', 1, 300"})
    void byDefaultAFloodStopsWhereTopicsCanBeCounted(String prefix, int existing, int created) {
        IntStream.range(0, existing).forEach(n -> topics.put(prefix + "old" + n, TopicLimits.UNKNOWN));
        written.addAll(topics.keySet());
        RouterUnderTest router = RouterUnderTest.asShipped("route.topic.replacement", prefix + "${routedByValue}");

        IntStream.range(0, created)
                .forEach(
                        n -> assertThat(router.route(ofType("new" + n)).topic()).isEqualTo(prefix + "new" + n));

        if (!prefix.isEmpty()) {
            router.refuse(ofType("more"), DeadLetterReason.TOO_MANY_TOPICS);
        }
        assertThat(router.route(ofType("old0")).topic()).isEqualTo(prefix + "old0");
    }

    @Test
    void topicsThatOthersCreatedLeaveTheLimitUnused() {
        IntStream.range(0, 150).forEach(n -> topics.put("outbox.event.old" + n, TopicLimits.UNKNOWN));
        RouterUnderTest router = RouterUnderTest.asShipped();

        IntStream.range(0, 150).forEach(n -> router.route(ofType("old" + n)));
        IntStream.range(0, 101).forEach(n -> router.route(ofType("new" + n)));

        assertThat(router.counts.countOf(DeadLetterReason.TOO_MANY_TOPICS)).isEqualTo(1);
    }

    @Test
    void noTopicCountsUntilKafkaHasListedThem() {
        RouterUnderTest router = RouterUnderTest.asShipped();

        IntStream.range(0, 150).forEach(n -> router.route(ofType("old" + n)));

        assertThat(router.counts.countOf(DeadLetterReason.TOO_MANY_TOPICS)).isZero();
    }

    @Test
    void aDeletedTopicNoLongerCounts() {
        written.add("outbox.event.deleted");
        topics.put(DEAD_LETTERS, STRICT);

        assertThat(RouterUnderTest.asShipped("route.topic.max.count", "1")
                        .route(aRow())
                        .topic())
                .isEqualTo(ORDERS);
    }

    @Test
    void withoutACatalogTheCapCountsTopicsThatReceivedAnEvent() {
        TaskThread.unbind();
        RouterUnderTest router = RouterUnderTest.asShipped("route.topic.max.count", "1");

        router.refuse(ofType("a").with("payload", null), DeadLetterReason.PAYLOAD_MISSING);
        assertThat(router.route(aRow()).topic()).isEqualTo(ORDERS);
        router.refuse(ofType("a"), DeadLetterReason.TOO_MANY_TOPICS);
    }

    @Test
    void aRowTooLargeForItsTopicNamesTheTopicAndFitsTheDeadLetterTopic() {
        topics.putAll(Map.of(ORDERS, STRICT, DEAD_LETTERS, STRICT));
        RouterUnderTest router = RouterUnderTest.asShipped();

        SourceRecord letter =
                router.refuse(aRow().with("payload", "x".repeat(190_000)), DeadLetterReason.RECORD_TOO_LARGE);

        assertThat(RouterUnderTest.header(letter, "outbox.error.message"))
                .asString()
                .contains(ORDERS, "65536", OutboxRow.ID);
        assertThat(RouterUnderTest.json(letter).get("payload_omitted_bytes").asInt())
                .isEqualTo(190_000);
        assertThat(router.route(aRow().with("payload", "x".repeat(64_000))).topic())
                .isEqualTo(ORDERS);
    }

    @Test
    void limitsThatWereJustRaisedApplyAtOnce() {
        topics.put(ORDERS, STRICT);
        RouterUnderTest router = RouterUnderTest.asShipped("table.fields.additional.placement", "shard:partition");
        OutboxRow row = aRow().with("shard", Schema.INT32_SCHEMA, 2).with("payload", "x".repeat(190_000));

        router.refuse(row, DeadLetterReason.PARTITION_INVALID);
        justChanged.put(ORDERS, new TopicLimits(200_000, 3, false, 600_000, 1_000));
        assertThat(router.route(row).kafkaPartition()).isEqualTo(2);
    }

    @Test
    void aTimestampOutsideTheTopicsRangeIsReplaced() {
        topics.put(ORDERS, STRICT);
        RouterUnderTest router = RouterUnderTest.asShipped("table.field.event.timestamp", "at");

        assertThat(router.route(at(CAPTURED_AT - 60_000)).timestamp()).isEqualTo(CAPTURED_AT - 60_000);
        assertThat(router.route(at(CAPTURED_AT - 599_000)).timestamp()).isEqualTo(CAPTURED_AT);
        assertThat(router.route(at(CAPTURED_AT + 1_001)).timestamp()).isEqualTo(CAPTURED_AT);
        assertThat(router.route(at(1).capturedAt(1)).timestamp()).isNull();
    }

    @Test
    void aDeadLetterHasTheKeyAndTimestampThatItsTopicRequires() {
        topics.put(DEAD_LETTERS, STRICT);

        SourceRecord letter = RouterUnderTest.asShipped()
                .refuse(aRow().with("aggregate_id", null).capturedAt(1), DeadLetterReason.KEY_MISSING);

        assertThat(letter.key()).isNotNull();
        assertThat(letter.timestamp()).isNull();
    }

    private static OutboxRow ofType(String type) {
        return aRow().with("aggregate_type", type);
    }

    private static OutboxRow at(long millis) {
        return aRow().with("at", Timestamp.schema(), millis);
    }
}
