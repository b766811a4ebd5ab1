package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

import static org.assertj.core.api.Assertions.assertThat;

class DebeziumVersionChecksTest {

    @ParameterizedTest
    @CsvSource({
        "PostgresConnector, 3.5.2.Final, driver.socketTimeout=30, DEBEZIUM_VERSION driver.socketTimeout",
        "PostgresConnector, 2.7.4.Final, database.socketTimeout=5, DEBEZIUM_VERSION database.socketTimeout",
        "PostgresConnector, 3.5.2.Final, driver.socketTimeout=0, DEBEZIUM_VERSION",
        "PostgresConnector, 3.5.2.Final, tasks.max=1, DEBEZIUM_VERSION",
        "PostgresConnector, 3.8.0.Final, driver.socketTimeout=30, ''",
        "OutboxConnector, 3.2.2.Final, driver.socketTimeout=30, ''"
    })
    void onlyDebeziumsClassHasTheDefectsOfOlderVersions(String type, String version, String setting, String codes) {
        Pipeline pipeline = Shipped.with("connector.class=" + type, setting);
        ConnectorFacts deployed = new ConnectorFacts(
                "outbox",
                version,
                new ReportedState("outbox", RunState.RUNNING, "", List.of()),
                pipeline.settings().raw(),
                Reading.known(Optional.empty()));

        List<Problem> findings =
                Checks.run(pipeline, new Facts("outbox", List.of(deployed), Optional.empty(), Optional.empty()));

        assertThat(findings.stream()
                        .map(Problem::code)
                        .filter(code -> code.matches("DEBEZIUM_VERSION|.*socketTimeout"))
                        .sorted()
                        .collect(Collectors.joining(" ")))
                .isEqualTo(codes);
    }
}
