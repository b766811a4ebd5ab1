package io.outboxcdc.it.recovery;

import io.outboxcdc.it.faults.WorkerInstallation;
import io.outboxcdc.it.fixture.Releases;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** The task passes listed rows to Debezium's decoder, whose classes differ between versions. */
@Tag("full")
@RequiresProgram("mvn")
class ListVersionsIT {

    @ParameterizedTest(name = "Connect {0}, Debezium {1}")
    @CsvSource({"3.9.2, 3.2.2.Final, list", "3.7.2, 3.4.3.Final, list", "4.2.2, 3.7.1.Final, list"})
    void aLostSlotIsRecoveredBesideWriters(String connect, String debezium, String method, @TempDir Path home)
            throws Exception {
        Releases.install(WorkerInstallation.in(home), connect, debezium);
        SharedPipeline.stopIdle();
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(StackOptions.of(home));
                Outage outage = new Outage(pipeline.stack(), "older", Layout.SHIPPED, Map.of())) {
            outage.events.keepWriting(50);

            assertThat(outage.recover()).isEqualTo(method);

            outage.events.assertAllArriveOnce();
        }
    }
}
