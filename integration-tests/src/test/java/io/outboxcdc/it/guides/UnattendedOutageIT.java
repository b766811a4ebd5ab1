package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.BatchJobs;
import io.outboxcdc.it.fixture.ExpiredRecords;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.StackWithoutCommitTimes;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.WalLimit;
import io.outboxcdc.stack.LocalStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The README's connector on a default worker, and a busy PostgreSQL with a WAL limit but without commit timestamps or the audit. Kafka has
 * expired the older records, and then is down until the slot is lost.
 */
@Tag("full")
class UnattendedOutageIT {

    private static final String NAME = "outbox";
    private static final String TOPIC = "outbox.event.order";
    private static final int EXPIRED = 100;

    /** More than the producer's buffer, the task's queue and the socket hold. */
    private static final int BACKLOG = 50_000;

    @Test
    void theServiceAloneDeliversEveryEventInOrder(@TempDir Path folder) throws Exception {
        try (StackWithoutCommitTimes site = StackWithoutCommitTimes.start(TestHome.options(), folder)) {
            LocalStack stack = site.stack();
            OutboxTable database = new OutboxTable(stack.postgres());
            WalLimit.disableOutboxAutovacuum(database);
            TestKafka.of(stack).createTopic(TOPIC, Map.of());
            MinimalConnectorIT.restartWithQuickDefaults(stack);
            stack.connect().put(NAME, MinimalConnectorIT.readmeJson(stack));
            Outboxctl service = startService(stack, database);
            try (WalLimit unusedLimit = WalLimit.of(database, 64);
                    BatchJobs unusedJobs = new BatchJobs(stack.postgres());
                    SequencedEvents events = new SequencedEvents(stack, stack.postgres(), TOPIC, 20, 1_500)) {
                events.write(EXPIRED);
                events.awaitArrived(EXPIRED, SOON);
                ExpiredRecords.awaitPassed(stack, stack.postgres(), NAME, "true");
                ExpiredRecords.purge(stack, TOPIC);

                stack.kafkaProcess().stop();
                events.write(BACKLOG);
                writeUntilSlotIsLost(database);
                events.keepWriting(50);
                stack.kafkaProcess().start();

                await().atMost(SOON)
                        .untilAsserted(() -> assertThat(service.output()).contains("Resuming connector"));
                events.awaitAll();
                assertThat(events.oldestDuplicate())
                        .as("the stored offset follows the expired events")
                        .isGreaterThanOrEqualTo(EXPIRED);
                assertThat(database.number("SELECT count(*) FROM outbox_slot_log WHERE action = 'recreate'"))
                        .as("recreated slots, with this log:%n%s", service.everything())
                        .isOne();
            } finally {
                service.kill();
                System.out.println(service.everything());
            }
        }
    }

    private static Outboxctl startService(LocalStack stack, OutboxTable database) throws Exception {
        database.execute("CREATE ROLE outbox_recovery LOGIN REPLICATION PASSWORD 'secret' IN ROLE outbox_owner");
        String login = TestStacks.jdbcUrl(stack.postgres()) + "?user=outbox_recovery&password=secret";
        return Outboxctl.spawn(TestStacks.environment(stack, login), "slot", "recover", "--watch");
    }

    private static void writeUntilSlotIsLost(OutboxTable database) {
        await().atMost(SOON).until(() -> {
            database.execute("SELECT pg_current_xact_id(), pg_switch_wal()");
            database.execute("CHECKPOINT");
            return database.text("SELECT wal_status FROM pg_replication_slots").equals("lost");
        });
    }
}
