package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.check.finding.Finding;
import io.outboxcdc.pipeline.model.Pipeline;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Optional;
import java.util.Set;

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
    void namesEachSafeguardThatIsOff(String safeguard, Finding.Level level) {
        Pipeline pipeline = Shipped.with();
        Facts.Connector deployed =
                new Facts.Connector("outbox", "RUNNING", "", pipeline, Optional.of(true), Set.of(safeguard));

        assertThat(Checks.run(pipeline, new Facts("outbox", List.of(deployed), Optional.empty(), Optional.empty())))
                .filteredOn(finding -> finding.code().equals("SAFEGUARD_OFF"))
                .singleElement()
                .returns(level, Finding::severity)
                .asString()
                .contains(safeguard);
    }
}
