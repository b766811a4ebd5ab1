package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class BinlogChecksTest {

    private final Map<String, String> settings =
            Shipped.read(Path.of("../connector-configs/mysql/outbox-connector.json"));

    @ParameterizedTest
    @CsvSource({
        "snapshot.mode, when_needed, ERROR",
        "snapshot.mode, no_data, WARNING",
        "transforms.outbox.snapshot.events, drop, ERROR",
        "transforms.outbox.on.invalid.event, hold, ERROR",
        "inconsistent.schema.handling.mode, warn, ERROR",
        "event.deserialization.failure.handling.mode, skip, ERROR",
        "converters, other, WARNING",
        "errors.tolerance, all, ERROR",
        "heartbeat.interval.ms, 0, WARNING",
        "value.converter.schema.registry.url, http://localhost, WARNING"
    })
    void anUnsafeSettingGetsAdviceThatApplies(String key, String value, Problem.Level level) {
        settings.put(key, value);

        assertThat(Checks.run(Pipeline.of(settings), Facts.none("outbox")))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.level()).isEqualTo(level);
                    assertThat(finding.toString()).doesNotContain("slot", "WAL", "OutboxConnector");
                });
    }

    @Test
    void aSecondConnectorNeedsItsOwnNames() {
        Pipeline mysql = Pipeline.of(settings);

        assertThat(codes(mysql, "outbox", mysql)).isEmpty();
        assertThat(codes(mysql, "other", mysql))
                .containsExactly("TOPIC_PREFIX_SHARED", "schema.history.internal.kafka.topic", "database.server.id");
        assertThat(codes(mysql, "outbox", Shipped.with())).containsExactly(Checks.NAME_TAKEN);
        assertThat(codes(Shipped.with(), "outbox", mysql)).containsExactly(Checks.NAME_TAKEN);
    }

    private static List<String> codes(Pipeline pipeline, String name, Pipeline deployed) {
        Facts facts = new Facts(
                "outbox",
                List.of(ConnectorFacts.assumed(name, deployed.settings().raw())),
                Optional.empty(),
                Optional.empty());
        return Checks.run(pipeline, facts).stream().map(Problem::code).toList();
    }
}
