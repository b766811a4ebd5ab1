package io.outboxcdc.operations.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.pipeline.check.Findings;
import io.outboxcdc.pipeline.model.Pipeline;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

import static org.assertj.core.api.Assertions.assertThat;

class StopChecksTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            slot.drop.on.stop | True                 | false     | true  | ''                                                  | ERROR STOP_DROPS_SLOT
            slot.drop.on.stop | true                 | false     | false | ''                                                  | ''
            lsn.flush.mode    | connector_and_driver | connector | true  | ''                                                  | WARNING STOP_PASSES_OFFSET
            snapshot.mode     | initial              | no_data   | true  | ''                                                  | WARNING STOP_ENDS_SNAPSHOT
            snapshot.mode     | initial              | no_data   | false | {"snapshot": true}                                  | ERROR STOP_ENDS_SNAPSHOT
            snapshot.mode     | initial              | no_data   | true  | {"snapshot": "INITIAL", "snapshot_completed": true} | ''
            snapshot.mode     | initial              | no_data   | true  | {"lsn": 1}                                          | ''
            transforms.o.snapshot.events | route     | drop      | true  | {"snapshot": "INITIAL"}                             | ERROR STOP_ENDS_SNAPSHOT
            poll.interval.ms  | 500                  | 5         | true  | {"snapshot": "INITIAL"}                             | ''
            """)
    void anUpdateIsCheckedAgainstTheRunningSettings(
            String setting, String before, String after, boolean hasTask, String offset, String expected)
            throws IOException {
        JsonNode offsets = new ObjectMapper().readTree(offset.isEmpty() ? "[]" : "[{\"offset\": " + offset + "}]");

        String found = Findings.of(
                        "connector shop",
                        out -> new UpdateChecks(with(setting, before), with(setting, after), out)
                                .stop(hasTask, () -> offsets))
                .stream()
                .map(finding -> finding.level() + " " + finding.code())
                .collect(Collectors.joining(", "));

        assertThat(found).isEqualTo(expected);
    }

    private static Pipeline with(String setting, String value) {
        Map<String, String> settings =
                new HashMap<>(Map.of("transforms", "o", "transforms.o.type", "io.outboxcdc.router.OutboxRouter"));
        settings.put(setting, value);
        return Pipeline.of(settings);
    }
}
