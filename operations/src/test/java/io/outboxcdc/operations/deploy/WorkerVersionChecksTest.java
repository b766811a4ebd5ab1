package io.outboxcdc.operations.deploy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.Findings;
import io.outboxcdc.pipeline.model.Pipeline;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class WorkerVersionChecksTest {

    private static final String CONNECTOR = "io.debezium.connector.postgresql.PostgresConnector";

    @ParameterizedTest
    @CsvSource(textBlock = """
            4.4.0,     3.6.4.Final,             DEBEZIUM_VERSION
            4.10.1,    2.7.4.Final,             DEBEZIUM_VERSION
            4.4.0,     3.7.1.Final,
            4.4.0,     3.6.4.Final 3.8.0.Final,
            4.3.2,     3.6.4.Final,
            7.9.0-ccs, 3.6.4.Final,
            undefined, 3.6.4.Final,
            """)
    void onlyAnOlderDebeziumOnANewerKafkaIsRefused(String kafka, String debezium, String code) {
        ArrayNode plugins = JsonNodeFactory.instance.arrayNode();
        plugins.addObject()
                .put("class", "org.apache.kafka.connect.json.JsonConverter")
                .put("version", kafka);
        for (String version : debezium.split(" ", -1)) {
            plugins.addObject().put("class", CONNECTOR).put("version", version);
        }
        Pipeline pipeline = Pipeline.of(Map.of("connector.class", CONNECTOR));

        assertThat(
                        Findings.of(
                                        "worker",
                                        out -> new WorkerChecks(
                                                        pipeline.settings().raw(), out)
                                                .versions(plugins))
                                .stream()
                                .findFirst()
                                .map(Problem::code)
                                .orElse(null))
                .isEqualTo(code);
    }
}
