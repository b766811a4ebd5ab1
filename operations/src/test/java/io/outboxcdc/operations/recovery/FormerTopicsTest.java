package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.recovery.FormerDelivery.FormerTopics;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.internal.task.Receipt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class FormerTopicsTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            # the receipt's topics,                 the router's,                   renamed to, offset, foreign
            outbox.event.order,                     outbox.event.${routedByValue},  ,           false,
            outbox.event.order,                     staging.event.${routedByValue}, ,           false,  outbox.event.order
            outbox.event.order,                     staging.event.${routedByValue}, ,           true,   outbox.event.order
            outbox.event.order outbox.dead-letter,  staging.event.${routedByValue}, ,           false,  outbox.event.order
            outbox.event.order new.event.order,     new.event.${routedByValue},     ,           true,
            __debezium-heartbeat.former,            outbox.event.${routedByValue},  ,           false,
            beats.outbox outbox.dead-letter,        outbox.event.${routedByValue},  ,           false,
            order,                                  ${routedByValue},               ,           false,
            outbox.event.order,                     outbox.event.${routedByValue},  staging.$1, false,  outbox.event.order
            staging.order,                          outbox.event.${routedByValue},  staging.$1, false,
            outbox.event.order,                     outbox.event.${routedByValue},  staging.$1, true,
            """)
    void aTopicIsForeignOnlyIfTheConnectorWritesNoneOfTheReceiptsEventTopics(
            String delivered, String replacement, String renamed, boolean hasOffset, String foreign) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "connector.class", "io.outboxcdc.router.OutboxConnector",
                "topic.prefix", "outbox",
                "topic.heartbeat.prefix", "beats",
                "transforms", renamed == null ? "outbox" : "outbox,rename",
                "transforms.outbox.type", "io.outboxcdc.router.OutboxRouter",
                "transforms.outbox.route.topic.replacement", replacement));
        if (renamed != null) {
            settings.put("transforms.rename.type", "org.apache.kafka.connect.transforms.RegexRouter");
            settings.put("transforms.rename.regex", "outbox\\.event\\.(.*)");
            settings.put("transforms.rename.replacement", renamed);
        }
        String json = Stream.of(delivered.split(" ", -1))
                .map(topic -> "\"" + topic + "\": \"id 0:1\"")
                .collect(Collectors.joining(",", "{\"topics\": {", "}}"));

        assertThat(FormerTopics.foreign(
                        new Receipt("outbox", "A", 1, false, "", json), Pipeline.of(settings), hasOffset))
                .isEqualTo(Optional.ofNullable(foreign));
    }
}
