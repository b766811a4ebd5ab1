package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class SafeguardChecksTest {
    @ParameterizedTest
    @CsvSource({
        "OUTPUT_GUARD, WARNING",
        "OUTAGE_WAIT, WARNING",
        "HEAP_LIMIT, WARNING",
        "KEEPALIVES, WARNING",
        "GAP_DETECTION, INFO",
        "KEPT_ROWS, INFO"
    })
    void namesEachSafeguardThatIsOff(String safeguard, Problem.Level level) {
        Pipeline pipeline = Shipped.with();
        ConnectorFacts deployed = ConnectorFacts.assumed(
                        "outbox", pipeline.settings().raw())
                .withOffset(Reading.known(Optional.of(
                        new ConnectorOffset(Map.of("delivery_guard", true, "outbox_safeguards_off", safeguard)))));

        assertThat(Checks.run(pipeline, new Facts("outbox", List.of(deployed), Optional.empty(), Optional.empty())))
                .filteredOn(finding -> finding.code().equals("SAFEGUARD_OFF"))
                .singleElement()
                .returns(level, Problem::level)
                .asString()
                .contains(safeguard);
    }
}
