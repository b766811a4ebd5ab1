package io.outboxcdc.it.commands;

import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.ShardedStack;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackSize;
import io.outboxcdc.stack.StackWorker;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** An open transaction blocks every read of the offsets topic. A running connector must not depend on one. */
class NeighboursIT {

    private static final Duration SOON = Duration.ofSeconds(60);

    /** Outlasts each test. */
    private static final String TEN_MINUTES = "600000";

    @Test
    @Tag("full")
    void eventsFlowAndTheSlotAdvancesWhileAForeignTransactionIsOpenInTheOffsetsTopic() throws Exception {
        try (SharedPipeline pipeline = SharedPipeline.start()) {
            assertFlowBesideAnOpenTransaction(pipeline.stack(), "outbox", "1");
        }
    }

    @Test
    @Tag("full")
    void aShardDeliversWhileItsSiblingsWorkerIsDead(@TempDir Path folder) throws Exception {
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(TestHome.options()
                .withSize(new StackSize(1, 2))
                .withWorkerSettings(Map.of("scheduled.rebalance.max.delay.ms", TEN_MINUTES)))) {
            LocalStack stack = pipeline.stack();
            OutboxTable outbox = new OutboxTable(stack.postgres());
            outbox.execute(
                    "SELECT pg_drop_replication_slot('outbox'); DROP PUBLICATION outbox; DELETE FROM outbox_slot");
            ShardedStack sharded = new ShardedStack(stack, folder, 2);
            sharded.prepare();
            sharded.deploy(0);
            await().atMost(SOON)
                    .ignoreExceptions()
                    .until(() -> !workerOf(stack, 1).equals(workerOf(stack, 2)));
            awaitConfirmed(outbox, "outbox_1_of_2");
            String key = outbox.text("SELECT min(n) FROM generate_series(1, 99) n WHERE hashtext(n::text) % 2 = 0");
            StackWorker sibling = workerOf(stack, 2);

            sibling.process().kill();

            // A kill leaves a transaction open only by chance.
            assertFlowBesideAnOpenTransaction(stack, "outbox_1_of_2", key);
            assertThat(outbox.slotIsRead("outbox_2_of_2")).isFalse();
        }
    }

    private static StackWorker workerOf(LocalStack stack, int shard) {
        return stack.workers().stream()
                .filter(worker -> worker.runsTaskOf(
                        worker.rest().status("outbox-" + shard + "-of-2").orElseThrow()))
                .findFirst()
                .orElseThrow();
    }

    private static void assertFlowBesideAnOpenTransaction(LocalStack stack, String slot, String key) throws Exception {
        OutboxTable outbox = new OutboxTable(stack.postgres());
        Map<String, Object> settings = Map.of("transactional.id", "neighbour", "transaction.timeout.ms", TEN_MINUTES);
        try (Topics topics = new Topics(stack.bootstrapServers());
                KafkaProducer<String, String> neighbour = TestKafka.of(stack).producer(settings)) {
            neighbour.initTransactions();
            neighbour.beginTransaction();
            neighbour
                    .send(new ProducerRecord<>(
                            "outbox-connect-offsets", "[\"neighbour\",{\"server\":\"other\"}]", "{}"))
                    .get();
            try {
                for (int round = 0; round < 4; round++) {
                    topics.await(
                            "outbox.event.neighbour",
                            outbox.insert(OutboxRow.of("neighbour").key(key)),
                            SOON);
                    awaitConfirmed(outbox, slot);
                }
            } finally {
                neighbour.abortTransaction();
            }
        }
    }

    private static void awaitConfirmed(OutboxTable outbox, String slot) throws Exception {
        String query =
                "SELECT count(*) FROM pg_replication_slots WHERE slot_name = '%s' AND confirmed_flush_lsn >= '%s'"
                        .formatted(slot, outbox.walPosition());
        await().atMost(SOON).until(() -> outbox.text(query).equals("1"));
    }
}
