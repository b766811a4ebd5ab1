package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.Findings;
import io.outboxcdc.pipeline.model.Pipeline;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class KeyChecksTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            key.converter=JsonConverter   | key.converter=OutboxConverter                          | key.converter
            name=a                        | key.converter=OutboxConverter                          | key.converter
            key.converter=Json            | key.converter=Json key.converter.schemas.enable=false  | key.converter
            name=a                        | transforms.o.table.field.event.key=tenant              | transforms.o.table.field.event.key
            name=a                        | transforms.o.table.fields.additional.placement=p:partition | transforms.o.table.fields.additional.placement
            name=a                        | transforms=o,k transforms.k.type=a.HoistField$Key      | transforms
            name=a                        | producer.override.partitioner.ignore.keys=true         | producer.override.partitioner.ignore.keys
            name=a                        | producer.override.partitioner.class=a.ByTenant         | producer.override.partitioner.class
            key.converter=StringConverter | key.converter=OutboxConverter                          | ''
            key.converter=Json            | key.converter=a.JsonConverter                          | ''
            transforms.o.type=EventRouter | value.converter=OutboxConverter                        | ''
            name=a                        | transforms.o.table.field.event.key=aggregate_id        | ''
            name=a                        | transforms.o.table.fields.additional.placement=p:header | ''
            """)
    void onlyAnUpdateThatCanMoveAggregatesIsRefused(String before, String after, String setting) {
        List<Problem> findings =
                Findings.of("", out -> new UpdateChecks(pipeline(before), pipeline(after), out).keys(List.of()));

        assertThat(findings)
                .allMatch(
                        finding -> finding.blocksDeployment() && finding.code().equals("KEYS_CHANGE"))
                .extracting(Problem::subject)
                .isEqualTo(setting.isEmpty() ? List.of() : List.of("setting " + setting));
    }

    private static Pipeline pipeline(String changes) {
        Map<String, String> settings = new HashMap<>(Map.of("transforms", "o", "transforms.o.type", "OutboxRouter"));
        Stream.of(changes.split(" "))
                .map(change -> change.split("=", 2))
                .forEach(pair -> settings.put(pair[0], pair[1]));
        return Pipeline.of(settings);
    }
}
