package io.outboxcdc.pipeline.model;

import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class PipelineTest {

    private static final String STOCK = "transforms.o.type=io.debezium.transforms.outbox.EventRouter";

    @Test
    void usesDebeziumsDefaultsAndLeavesReferencesUnknown() {
        assertThat(pipeline().slot()).contains("debezium");
        assertThat(pipeline().publication()).isEmpty();
        assertThat(pipeline("plugin.name=PgOutput ").publication()).contains("dbz_publication");
        assertThat(pipeline("slot.name=${env:SLOT}").slot()).isEmpty();
        assertThat(pipeline().heartbeatTopic()).contains("__debezium-heartbeat.shop");
        assertThat(pipeline("topic.heartbeat.prefix=beat", "topic.delimiter=-").heartbeatTopic())
                .contains("beat-shop");
    }

    @Test
    void matchesIncludeListsAgainstWholeNamesIgnoringCase() {
        Pipeline pipeline = pipeline("table.include.list=t\\d{1\\,2}.outbox, public\\.outboxevent");

        assertThat(pipeline.selects(TableName.parse("t12.outbox"))).isTrue();
        assertThat(pipeline.selects(TableName.parse("\"OutboxEvent\""))).isTrue();
        assertThat(pipeline.excludedBy(TableName.parse("t1.outbox_old"))).contains("table.include.list");
        assertThat(pipeline.namedTables()).containsExactly(new TableName("public", "outboxevent"));
        assertThat(pipeline().selects(TableName.parse("orders"))).isFalse();
    }

    @Test
    void topicPredicateSeparatesTheOutboxFromOtherCapturedTables() {
        Pipeline pipeline = pipeline(
                STOCK,
                "table.include.list=public.outbox,public.orders",
                "transforms.o.predicate=p",
                "predicates.p.type=org.apache.kafka.connect.transforms.predicates.TopicNameMatches",
                "predicates.p.pattern=shop.public.outbox");

        assertThat(pipeline.namedTables()).containsExactly(new TableName("public", "outbox"));
    }

    @Test
    void onlyOurRouterFallsBackToUnderscoredColumns() {
        List<String> columns = List.of("aggregate_id");

        assertThat(router().column(ColumnRole.KEY, columns)).contains("aggregate_id");
        assertThat(router(STOCK).column(ColumnRole.KEY, columns)).isEmpty();
        assertThat(router("transforms.o.table.field.event.key=k").column(ColumnRole.KEY, columns))
                .isEmpty();
        assertThat(router().requires(ColumnRole.EVENT_TYPE)).isFalse();
        assertThat(router("transforms.o.cloudevents.headers=True ").requires(ColumnRole.EVENT_TYPE))
                .isTrue();
    }

    @Test
    void derivesTopicsFromTheReplacement() {
        Pipeline pipeline = pipeline("transforms.o.route.topic.replacement=outbox.${routedByValue}");

        assertThat(pipeline.routers().get(0).topicOf("order")).contains("outbox.order");
        assertThat(Stream.of("outbox.order", "outbox.dead-letter", "outboxes").filter(pipeline::isEventTopic))
                .containsExactly("outbox.order");
        assertThat(router("transforms.o.route.topic.replacement=$1").eventTopics())
                .isEmpty();
    }

    private static Router router(String... settings) {
        return pipeline(settings).routers().get(0);
    }

    private static Pipeline pipeline(String... settings) {
        Map<String, String> config =
                new HashMap<>(Map.of("topic.prefix", "shop", "transforms", "o", "transforms.o.type", "OutboxRouter"));
        Stream.of(settings).map(setting -> setting.split("=", 2)).forEach(pair -> config.put(pair[0], pair[1]));
        return Pipeline.of(config);
    }

    @Test
    void theSignalTableIsNotAnOutbox() {
        Pipeline everyTable = Pipeline.of(Map.of(
                "transforms",
                "r",
                "transforms.r.type",
                "io.outboxcdc.router.OutboxRouter",
                "signal.data.collection",
                "public.commands"));

        assertThat(everyTable.isOutbox(new TableName("public", "commands"))).isFalse();
        assertThat(everyTable.isOutbox(new TableName("public", "outbox"))).isTrue();
    }
}
