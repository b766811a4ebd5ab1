package io.outboxcdc.it.delivery;

import io.outboxcdc.delivery.ledger.Ledger;
import io.outboxcdc.delivery.ledger.Verdict;
import io.outboxcdc.demo.run.CommitClock;
import io.outboxcdc.demo.run.DemoSchema;
import io.outboxcdc.demo.run.EventReader;
import io.outboxcdc.demo.run.OrderWriters;
import io.outboxcdc.demo.run.OutagePolicy;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.stack.StackProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Partitions a plain outbox under load, and drops the former table. No event may be lost between the tables or reordered. */
@Tag("full")
class PartitionMoveUnderLoadIT {

    private static final int SOME = 650;
    private static final Duration AFTER_A_RESTART = Duration.ofMinutes(5);

    /** With a connector that is down, all rows are decoded when the tables have changed places already. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothingIsLostAndTheOrderIsKept(boolean connectorIsDown) throws Exception {
        try (SharedPipeline pipeline = SharedPipeline.start()) {
            OutboxTable outbox = new OutboxTable(pipeline.stack().postgres());
            StackProcess worker = pipeline.stack().connectProcess();
            Ledger ledger = new Ledger();
            try (DemoSchema schema = DemoSchema.create(pipeline.stack().postgres());
                    EventReader reader = EventReader.start(
                            pipeline.stack().bootstrapServers(),
                            event -> event.id()
                                    .ifPresent(
                                            event.deadLetterReason().isPresent()
                                                    ? ledger::seenAsDeadLetter
                                                    : ledger::seen));
                    OrderWriters writers = OrderWriters.start(
                            pipeline.stack().postgres(),
                            ledger,
                            new CommitClock(),
                            Long.MAX_VALUE,
                            500,
                            OutagePolicy.FATAL)) {
                awaitMore(ledger);
                outbox.execute(script("1_prepare"));
                if (connectorIsDown) {
                    worker.kill();
                }
                awaitMore(ledger);
                outbox.execute(script("2_swap"));
                awaitMore(ledger);
                if (connectorIsDown) {
                    worker.start();
                }

                writers.close();
                assertThat(writers.await(SOON)).as("no writer has failed").isTrue();
                await().atMost(AFTER_A_RESTART).until(() -> ledger.outstanding() == 0);
                assertThat(reader.awaitCaughtUp(SOON)).isTrue();
            }
            Verdict verdict = ledger.verdict();
            assertThat(verdict).isEqualTo(new Verdict(verdict.committed(), 0, 0, 0, 0, 0));
            whatItWasGoesByTheCommandLine(pipeline, outbox);
        }
    }

    private static void whatItWasGoesByTheCommandLine(SharedPipeline pipeline, OutboxTable outbox) throws Exception {
        outbox.execute("UPDATE outbox_upkeep SET require_audit = false");
        outbox.execute("UPDATE outbox_partition SET range_to = now() - interval '30 days'"
                + " WHERE partition_name = 'outbox_unpartitioned'");
        String url = pipeline.stack().postgres().jdbcUrlWithoutPassword();
        Map<String, String> password =
                Map.of("PGPASSWORD", pipeline.stack().postgres().password());

        // The heartbeat's position has to be confirmed, too.
        await().atMost(SOON).until(() -> {
            CommandResult maintain =
                    Outboxctl.startWith(password, "maintain", "--jdbc-url", url).expect(0, SOON);
            return maintain.output().contains("dropped outbox_unpartitioned: slot outbox had confirmed");
        });
    }

    private static void awaitMore(Ledger ledger) {
        long before = ledger.verdict().committed();
        await().atMost(SOON).until(() -> ledger.verdict().committed() >= before + SOME);
    }

    private static String script(String step) throws IOException {
        return Files.readString(TestHome.path().resolve("sql/migrations/outbox_to_partitions_" + step + ".sql"));
    }
}
