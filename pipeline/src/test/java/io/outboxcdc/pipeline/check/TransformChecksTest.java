package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.kafka.KafkaCluster;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.TableName;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class TransformChecksTest {

    private static final TableName OUTBOX = TableName.parse("outbox");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            type=InsertField$Value                         |                                           | outbox.event.order   | outbox.dead-letter   |
            type=RegexRouter regex=(.*) replacement=eu.$1  |                                           | eu.outbox.event.order | eu.outbox.dead-letter |
            type=RegexRouter regex=.* replacement=all      |                                           | all                  | ''                   | DEAD_LETTERS_AMONG_EVENTS
            type=RegexRouter regex=.* replacement=all negate=true | type=HasHeaderKey name=outbox.error.reason | all          | outbox.dead-letter   |
            type=RegexRouter regex=.* replacement=vip      | type=HasHeaderKey name=vip                | outbox.event.order vip | outbox.dead-letter |
            type=RegexRouter regex=.* replacement=${env:T} |                                           | outbox.event.order   | outbox.dead-letter   | DEAD_LETTER_TOPIC_UNKNOWN
            type=TimestampRouter                           |                                           | outbox.event.order-* | outbox.dead-letter-* |
            type=Filter                                    | type=TopicNameMatches pattern=__debezium.* | outbox.event.order  | outbox.dead-letter   | HEARTBEAT_DROPPED
            type=Filter negate=true                        | type=HasHeaderKey name=id                 | outbox.event.order   | outbox.dead-letter   | HEARTBEAT_DROPPED
            type=Filter                                    | type=TopicNameMatches pattern=.*order     | ''                   | outbox.dead-letter   |
            type=Filter                                    | type=RecordIsTombstone                    | outbox.event.order   | outbox.dead-letter   |
            type=io.debezium.transforms.Filter             |                                           | outbox.event.order   | outbox.dead-letter   |
            type=com.example.Own                           |                                           | outbox.event.order   | outbox.dead-letter   | DEAD_LETTER_TOPIC_UNKNOWN
            type=com.example.Own negate=true               | type=HasHeaderKey name=outbox.error.reason | outbox.event.order  | outbox.dead-letter   |
            """)
    void topicsAndFindingsFollowTheTransform(
            String transform, @Nullable String predicate, String events, String letters, @Nullable String code) {
        Pipeline pipeline = pipeline("outbox,t", transform, predicate);

        assertThat(String.join(
                        " ",
                        pipeline.chain()
                                .events(pipeline.routers().get(0), "order")
                                .orElseThrow()
                                .topics()))
                .isEqualTo(events);
        assertThat(String.join(" ", pipeline.deadLetterTopics())).isEqualTo(letters);
        assertThat(findings(pipeline))
                .extracting(Problem::code)
                .isEqualTo(Stream.ofNullable(code).toList());
    }

    @Test
    void theAdviceForASharedTopicLeavesOnlyEventsInIt() {
        String funnel = "type=RegexRouter regex=.* replacement=all";
        assertThat(findings(pipeline("outbox,t", funnel, null)))
                .singleElement()
                .extracting(Problem::fix)
                .asString()
                .contains("TopicNameMatches");

        Pipeline obeyed = pipeline("outbox,t", funnel, "type=TopicNameMatches pattern=outbox[.]event[.].*");

        assertThat(findings(obeyed)).isEmpty();
        assertThat(obeyed.chain().usualEventTopics()).containsExactly("all");
        assertThat(obeyed.chain().heartbeats().orElseThrow().topics()).doesNotContain("all");
    }

    @Test
    void anExistingTopicShowsThatAnUnknownTransformKeepsItsName() {
        assertThat(findings(pipeline("outbox,t", "type=com.example.Own", null), "outbox.dead-letter"))
                .isEmpty();
    }

    @Test
    void anEarlierTransformAffectsTablesAndHeartbeatsButNoLetters() {
        Pipeline renamed = pipeline("t,outbox", "type=RegexRouter regex=(.*) replacement=eu.$1", null);

        assertThat(renamed.heartbeatTopic()).contains("eu.__debezium-heartbeat.outbox");
        assertThat(renamed.deadLetterTopics()).containsExactly("outbox.dead-letter");
        assertThat(renamed.isOutbox(OUTBOX)).isTrue();
        assertThat(pipeline("t,outbox", "type=Filter", "type=TopicNameMatches pattern=.*public.outbox")
                        .isOutbox(OUTBOX))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"OutboxConnector, WARNING", "PostgresConnector, ERROR"})
    void aDroppedSnapshotLosesRowsOnlyWithDebeziumsClass(String connector, Problem.Level severity) {
        assertThat(findings(Shipped.with("snapshot.mode=initial", "connector.class=" + connector)))
                .filteredOn(finding -> finding.code().equals("snapshot.mode"))
                .extracting(Problem::level)
                .containsExactly(severity);
    }

    private static List<Problem> findings(Pipeline pipeline, String... topics) {
        KafkaCluster kafka = new KafkaCluster(1, 0, 0, new ConnectorSettings(Map.of()), Set.of(topics), Map.of());
        return Checks.run(pipeline, new Facts("outbox", List.of(), Optional.empty(), Optional.of(kafka)));
    }

    private static Pipeline pipeline(String order, String transform, @Nullable String predicate) {
        String settings = "transforms=" + order + (" " + transform).replace(" ", " transforms.t.")
                + (predicate == null
                        ? ""
                        : " transforms.t.predicate=p" + (" " + predicate).replace(" ", " predicates.p."));
        return Shipped.with(settings.split(" ", -1));
    }
}
