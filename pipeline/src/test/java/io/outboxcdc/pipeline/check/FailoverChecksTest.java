package io.outboxcdc.pipeline.check;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.postgres.catalog.ClusterNode;
import io.outboxcdc.pipeline.postgres.catalog.Patroni;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class FailoverChecksTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3.0.2 | false | true  | {}
            4.0.6 | true  | true  | {}
            4.1.0 | true  | false | {}
            4.1.0 | false | true  | {}
            3.0.2 | false | false | {"ignore_slots": [{"plugin": "pgoutput"}]}
            3.0.2 | false | true  | {"ignore_slots": [{"name": "outbox", "database": "other"}]}
            3.0.2 | false | false | {"slots": {"outbox": {"database": "shop", "plugin": "pgoutput"}}}
            3.0.2 | false | true  | {"slots": {"outbox": null}, "ignore_slots": [{"name": "outbox"}]}
            3.0.2 | false | true  | {"slots": {"outbox": {"database": "shop", "plugin": "pgoutput"}}, "postgresql": {"use_slots": false}}
            """)
    void patroniDropsASlotThatItsConfigurationDoesNotMatch(
            String version, boolean failover, boolean drops, String config) throws IOException {
        ReplicationSlot slot = new ReplicationSlot(
                "pgoutput", "shop", Optional.empty(), "", false, failover, false, Optional.empty(), Optional.empty());
        ClusterNode primary =
                new ClusterNode(17, "", false, false, false, false, true, List.of(), List.of(), Optional.of(slot));
        Patroni patroni = new Patroni(version, new ObjectMapper().readTree(config));

        assertThat(FailoverChecks.run("outbox", primary, Map.of(), Optional.of(patroni)))
                .extracting(Problem::code)
                .isEqualTo(drops ? List.of("PATRONI_DROPS_SLOT") : List.of());
    }
}
