package io.outboxcdc.operations.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.sql.TableName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class SchemaCheckTest {

    private static final String ROUTER = "io.outboxcdc.router.OutboxRouter";

    @ParameterizedTest
    @CsvSource({"0.3.0,0.4.0,true", "0.10.0,0.4.0,true", "0.4.0,0.4.2-SNAPSHOT,false", "none,0.4.0,false"})
    void onlyAnotherMinorVersionIsAWarning(String schema, String plugin, boolean warns) {
        Installation installed = new Installation(TableName.OUTBOX, SchemaVersion.parse(schema), List.of());

        Optional<Problem> finding =
                SchemaCheck.compare(installed, SchemaVersion.parse(plugin).orElseThrow());

        assertThat(finding.map(Problem::level))
                .isEqualTo(warns ? Optional.of(Problem.Level.WARNING) : Optional.empty());
    }

    @Test
    void thePinnedOrNewestPluginCounts() {
        JsonNode plugins = new ObjectMapper()
                .valueToTree(List.of(
                        Map.of("class", ROUTER, "version", "0.10.0"), Map.of("class", ROUTER, "version", "0.4.0")));

        assertThat(SchemaCheck.pluginVersion(plugins, Map.of())).isEmpty();
        assertThat(SchemaCheck.pluginVersion(plugins, Map.of("transforms.a.type", ROUTER)))
                .contains(new SchemaVersion(0, 10));
        assertThat(SchemaCheck.pluginVersion(
                        plugins, Map.of("transforms.a.type", ROUTER, "transforms.a.plugin.version", "0.4.0")))
                .contains(new SchemaVersion(0, 4));
    }
}
