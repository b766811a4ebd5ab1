package io.outboxcdc.operations.deploy;

import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.Findings;
import io.outboxcdc.pipeline.model.Pipeline;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

/** Before a switch, {@code deploy} names each kind of row that would no longer be published, and the option that keeps it. */
class SwitchChecksTest {
    private static final String STOCK = "io.debezium.transforms.outbox.EventRouter";
    private static final String OURS = "io.outboxcdc.router.OutboxRouter";
    private static final String COMPATIBLE = "transforms.outbox.stock.compatible";
    private static final String MAX_BYTES = "transforms.outbox.max.record.bytes";

    private final Map<String, String> settings = new HashMap<>(Map.of("transforms", "outbox", MAX_BYTES, "1000000"));

    @Test
    void oneOptionAnswersEveryWarningAboutRows() {
        settings.put("transforms.outbox.table.expand.json.payload", "true");

        assertThat(review(STOCK, OURS))
                .allMatch(finding -> finding.level() == Problem.Level.WARNING)
                .allMatch(finding -> finding.fix().contains(COMPATIBLE + "=true"))
                .extracting(Problem::code)
                .containsExactlyInAnyOrder(
                        "SWITCH_INVALID_ROWS", "SWITCH_NULL_PAYLOAD", "SWITCH_NULL_KEY", "SWITCH_EXPANSION");

        settings.put(COMPATIBLE, "true");
        assertThat(review(STOCK, OURS)).isEmpty();
    }

    @Test
    void aLaterFilterDoesNotMakeAnInvalidRowHarmless() {
        settings.putAll(Map.of(
                "transforms", "outbox,drop", "transforms.drop.type", "org.apache.kafka.connect.transforms.Filter"));

        assertThat(review(STOCK, OURS))
                .isNotEmpty()
                .allMatch(finding -> finding.cause().contains("filter"));
    }

    @Test
    void theSizeLimitIsANoteUnlessTheProducerAcceptsLargerRecords() {
        settings.remove(MAX_BYTES);
        assertThat(review(STOCK, OURS))
                .filteredOn(Problem::code, "SWITCH_RECORD_SIZE")
                .singleElement()
                .returns(Problem.Level.INFO, Problem::level);

        settings.put(COMPATIBLE, "true");
        assertThat(review(STOCK, OURS)).isEmpty();

        settings.put("producer.override.max.request.size", "5000100");
        assertThat(review(STOCK, OURS))
                .singleElement()
                .returns(Problem.Level.WARNING, Problem::level)
                .matches(finding -> finding.fix().contains(MAX_BYTES + "=5000000"));

        settings.put("producer.override.max.request.size", "500000");
        assertThat(review(STOCK, OURS)).isEmpty();
    }

    @Test
    void aLaterTransformCannotRepairATopicName() {
        settings.putAll(Map.of(
                COMPATIBLE,
                "true",
                "transforms",
                "outbox,rename",
                "transforms.rename.type",
                "org.apache.kafka.connect.transforms.RegexRouter"));

        assertThat(review(STOCK, OURS)).extracting(Problem::code).containsExactly("SWITCH_TOPIC_NAME");
    }

    @Test
    void theToolsLookForAnUnmatchedTypeInItsOwnTopic() {
        settings.put("transforms.outbox.route.topic.regex", "x(?<routedByValue>.*)");
        assertThat(pipeline(OURS).routers().get(0).topicOf("Order")).isEmpty();
        assertThat(EventTopics.of(pipeline(OURS)).contains("Order")).isFalse();

        settings.put(COMPATIBLE, "true");
        assertThat(pipeline(OURS).routers().get(0).topicOf("Order")).contains("Order");
        assertThat(EventTopics.of(pipeline(OURS)).contains("Order")).isTrue();
    }

    @Test
    void otherUpdatesHaveNoFinding() {
        settings.remove(MAX_BYTES);

        assertThat(review(STOCK, STOCK)).isEmpty();
        assertThat(review(OURS, STOCK)).isEmpty();
        assertThat(review(OURS, OURS)).isEmpty();
    }

    private List<Problem> review(String running, String next) {
        return Findings.of(
                "",
                out -> SwitchChecks.run(
                        pipeline(running), pipeline(next), List.of(), new CheckSession(Optional.empty()), out));
    }

    private Pipeline pipeline(String router) {
        Map<String, String> all = new HashMap<>(settings);
        all.put("transforms.outbox.type", router);
        return Pipeline.of(all);
    }
}
