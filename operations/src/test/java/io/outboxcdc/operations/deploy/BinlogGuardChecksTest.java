package io.outboxcdc.operations.deploy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.Checks;
import io.outboxcdc.pipeline.check.Facts;
import io.outboxcdc.pipeline.check.Findings;
import io.outboxcdc.pipeline.model.Pipeline;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class BinlogGuardChecksTest {

    private static final String CONNECTOR = "io.debezium.connector.mysql.MySqlConnector";

    @ParameterizedTest
    @ValueSource(strings = {"2.7.4.Final", "3.0.8.Final", "3.2.2.Final"})
    void anOldWorkerGetsAdviceToUpgradeBeforeAddingTheGuard(String version) {
        assertThat(review("", version)).singleElement().satisfies(advice -> {
            assertThat(advice.blocksDeployment()).isFalse();
            assertThat(advice.fix()).contains(version, "3.3").doesNotContain("Copy");
        });
        assertThat(review("guard", version)).singleElement().satisfies(refusal -> {
            assertThat(refusal.code()).isEqualTo("DEBEZIUM_VERSION");
            assertThat(refusal.blocksDeployment()).isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.3.0.Final", "3.10.1.Final", "4.0.0.Final"})
    void aNewerVersionBesideAnOldOneRunsTheGuard(String version) {
        assertThat(review("guard", "2.7.4.Final", version)).isEmpty();
    }

    private static List<Problem> review(String converters, String... versions) {
        Pipeline pipeline = Pipeline.of(Map.of(
                "connector.class", CONNECTOR,
                "converters", converters,
                "guard.type", "io.outboxcdc.router.BinlogReconnectGuard"));
        ArrayNode plugins = JsonNodeFactory.instance.arrayNode();
        for (String version : versions) {
            plugins.addObject().put("class", CONNECTOR).put("version", version);
        }
        Findings out = new Findings(new ArrayList<>(Checks.run(pipeline, Facts.none("outbox"))), "worker");
        new WorkerChecks(pipeline.settings().raw(), out).versions(plugins);
        return out.all().stream()
                .filter(found -> found.code().matches("converters|DEBEZIUM_VERSION"))
                .toList();
    }
}
