package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.StackWithoutCommitTimes;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.stack.LocalStack;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;

import static io.outboxcdc.it.fixture.RepairPipeline.SOON;
import static org.assertj.core.api.Assertions.assertThat;

/** A stopped or paused connector does not count as running while Connect reports it as unassigned. */
@Tag("full")
class UnassignedConnectorIT {
    private static StackWithoutCommitTimes servers;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        servers = StackWithoutCommitTimes.start(TestHome.options(), folder.resolve("primary"));
    }

    @AfterAll
    static void stop() throws IOException {
        servers.close();
    }

    /** Each update leaves the connector unassigned for about half a second. */
    @ParameterizedTest
    @CsvSource({
        "stopped_plan,    stop,  slot recover --dry-run --output=json, 0, '\"resume\"'",
        "paused_plan,     pause, slot recover --dry-run --output=json, 0, '\"resume\"'",
        "stopped_restart, stop,  restart,                              1, STOPPED",
        "paused_restart,  pause, restart,                              1, PAUSED"
    })
    void aCommandRightAfterAnUpdateSeesTheOperatorsState(
            String name, String halt, String command, int exitCode, String expected) throws Exception {
        try (RepairPipeline own = new RepairPipeline(servers.stack(), name, Layout.SHIPPED, Map.of())) {
            own.awaitRunning(own.shards.get(0));
            own.awaitConfirmed(own.shards.get(0));
            run(own, halt).expect(0);
            for (int update = 1; update <= 3; update++) {
                own.deploy(own.shards.get(0), Map.of("poll.interval.ms", Integer.toString(50 + update)));

                assertThat(run(own, command).expect(exitCode).everything()).contains(expected);
            }
            own.stack.connect().delete(name);
        }
    }

    @Test
    void anUnattendedRecoveryRemembersItsStopWhileTheWorkerIsAway() throws Exception {
        LocalStack stack = servers.stack();
        try (RepairPipeline own = new RepairPipeline(stack, "away", Layout.SHIPPED, Map.of());
                SequencedEvents events = new SequencedEvents(stack, own.address, "away.event.order", 10, 100);
                LeavingWorker worker = new LeavingWorker(stack.connectUrl())) {
            events.write(20);
            own.awaitConfirmed(own.shards.get(0));
            own.stop(own.shards.get(0));
            own.execute("SELECT pg_drop_replication_slot('away')");
            events.write(30);
            stack.connect().resume("away");
            Outboxctl watch = Outboxctl.spawn(
                    TestStacks.environment(stack, own.address.jdbcUrl()),
                    "slot",
                    "recover",
                    "--watch",
                    "--interval=500ms",
                    "--connector=away",
                    "--connect-url=" + worker.url());
            try {
                watch.awaitLine(" WAITING .*" + Pattern.quote(ReportedState.NO_WORKER), SOON);
                assertThat(run(own, "restart --connect-url=" + worker.url())
                                .expect(1)
                                .errors())
                        .contains(ReportedState.NO_WORKER);
                worker.rejoin();
                watch.awaitLine(" RECOVERED ", SOON);
            } finally {
                watch.kill();
            }
            events.assertAllArriveOnce();
            stack.connect().delete("away");
        }
    }

    private static CommandResult run(RepairPipeline own, String line) {
        return Outboxctl.run(
                TestStacks.environment(own.stack, own.address.jdbcUrl()),
                (line + " --connector=" + own.name).split(" "));
    }
}
