package io.outboxcdc.operations.deploy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.Findings;
import io.outboxcdc.pipeline.model.Pipeline;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class ClassSwitchChecksTest {
    private static final String STOCK = "io.debezium.connector.postgresql.PostgresConnector";
    private static final String OURS = "io.outboxcdc.router.OutboxConnector";

    private final Map<String, String> settings =
            new HashMap<>(Map.of("transforms", "outbox", "transforms.outbox.stock.compatible", "true"));
    private final ArrayNode offsets = JsonNodeFactory.instance.arrayNode();
    private final ObjectNode offset = offsets.addObject().putObject("offset");

    @ParameterizedTest
    @CsvSource({
        "2.7.4.Final, DEBEZIUM_VERSION, true",
        "3.1.2.Final, DEBEZIUM_VERSION, true",
        "3.2.2.Final, SWITCH_DUPLICATES, false",
        "3.6.1.Final, SWITCH_DUPLICATES, false"
    })
    void anOlderDebeziumIsRefusedOrGetsAWarning(String version, String code, boolean blocks) {
        assertThat(review(STOCK, OURS, version))
                .singleElement()
                .returns(code, Problem::code)
                .returns(blocks, Problem::blocksDeployment);
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.7.0.Final", "3.10.0.Final", "4.0.0.Final", "unknown"})
    void aNewerDebeziumGetsAWarningOnlyWhileItHasAnOlderOffset(String version) {
        assertThat(review(STOCK, OURS, version)).isEmpty();

        offset.put("messageType", "INSERT");
        assertThat(review(STOCK, OURS, version)).extracting(Problem::code).containsExactly("SWITCH_DUPLICATES");

        offset.put("lsn_events_processed", 1);
        assertThat(review(STOCK, OURS, version)).isEmpty();
    }

    @Test
    void logicalMessagesAreMentionedUnlessTheyAreKept() {
        settings.put("outbox.name", "outbox");
        assertThat(review(STOCK, OURS, "3.8.0.Final"))
                .extracting(Problem::code)
                .containsExactly("message.prefix.include.list");

        settings.put("message.prefix.include.list", "audit");
        assertThat(review(STOCK, OURS, "3.8.0.Final")).isEmpty();
    }

    @Test
    void otherUpdatesHaveNoFinding() {
        assertThat(review(STOCK, STOCK, "2.7.4.Final")).isEmpty();
        assertThat(review(OURS, STOCK, "2.7.4.Final")).isEmpty();
        assertThat(review(OURS, OURS, "3.3.2.Final")).isEmpty();
    }

    private List<Problem> review(String running, String next, String version) {
        ArrayNode plugins = JsonNodeFactory.instance.arrayNode();
        plugins.addObject().put("class", STOCK).put("version", version);
        settings.put("connector.class", next);
        Pipeline deployed = Pipeline.of(Map.of("connector.class", running));
        return Findings.of(
                "",
                out -> new UpdateChecks(deployed, Pipeline.of(settings), out).connectorClass(plugins, () -> offsets));
    }
}
