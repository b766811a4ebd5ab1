package io.outboxcdc.delivery.rule;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.TableName;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

/** Which topics count as an event's destination. A consumer's copy in another topic is not a delivery. */
class RoutesTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            # transform, existing topic, hidden, --topics, the doubt, whether a record in another topic counts
            InsertHeader,                  other,              false, ,      ,               false
            InsertHeader,                  other,              true,  ,      NOT_SEARCHED,   false
            InsertHeader,                  outbox.event.order, false, other, NOT_SEARCHED,   true
            InsertHeader,                  other,              false, other, ,               true
            InsertHeader,                  other,              false, outbox.*, ,            false
            Filter,                        other,              false, ,      FILTERED,       false
            io.debezium.transforms.Filter, outbox.event.order, false, ,      MAY_BE_DROPPED, false
            com.example.Own,               other,              false, ,      UNKNOWN_TRANSFORM, true
            com.example.Own,               outbox.event.order, false, ,      UNKNOWN_TRANSFORM, true
            """)
    void theSetUpDecidesWhereARecordCounts(
            String transform,
            String existing,
            boolean hidden,
            @Nullable String given,
            @Nullable Fact doubt,
            boolean elsewhere) {
        Pipeline pipeline = Pipeline.of(
                Map.of("transforms", "o,t", "transforms.o.type", "OutboxRouter", "transforms.t.type", transform));
        EventTopics topics = EventTopics.of(pipeline);
        Routes routes = new Routes(
                OutboxTables.of(Optional.of(pipeline)),
                given == null ? topics : topics.only(Set.of(given)),
                Set.of(existing),
                topic -> hidden);

        Route route = routes.of(
                new MappedTable(TableName.OUTBOX, "outbox", pipeline.routers().get(0), Map.of()), "order");

        assertThat(route.facts().keySet().stream().sorted().findFirst()).isEqualTo(Optional.ofNullable(doubt));
        assertThat(route.accepts("outbox.event.order-dlt")).isEqualTo(elsewhere);
    }
}
