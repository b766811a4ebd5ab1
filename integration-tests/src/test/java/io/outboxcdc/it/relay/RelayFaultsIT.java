package io.outboxcdc.it.relay;

import io.outboxcdc.delivery.ledger.Ledger;
import io.outboxcdc.delivery.ledger.Verdict;
import io.outboxcdc.demo.run.EventReader;
import io.outboxcdc.it.faults.FaultTable;
import io.outboxcdc.it.faults.FlowWatch;
import io.outboxcdc.it.faults.Load;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.StackProcess;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Kills and freezes relay instances, the broker and the database under load. A {@code read_committed} consumer sees
 * each event once and in aggregate order, without an inbox.
 */
@Tag("full")
class RelayFaultsIT extends OnRelayStack {

    private static final Duration LATER = Duration.ofMinutes(5);
    private static final double TRANSACTIONS_PER_SECOND = 350;

    @AfterEach
    void stopRelays() throws InterruptedException {
        stack.stopRelays();
    }

    /** What happens to the relays, over and over, while the load runs. */
    private interface Fault {
        void happen(List<RelayProcess> relays, Random random) throws Exception;
    }

    @Test
    void threeInstancesThatAreKilledAtRandomPublishEachEventOnceInOrder() throws Exception {
        undergo("killed", Duration.ofSeconds(20), killing());
    }

    @Test
    @Tag("faults")
    void threeInstancesThatAreKilledForMinutesPublishEachEventOnceInOrder() throws Exception {
        undergo("killed-again-and-again", Duration.ofSeconds(Long.getLong("relay.fault.seconds", 120)), killing());
    }

    @Test
    void anInstanceThatWasFrozenIsFencedWhenItContinues() throws Exception {
        undergo("frozen", Duration.ofSeconds(20), (relays, random) -> {
            // One that has just been thawed has no shard at first, which others could take.
            await().atMost(LATER)
                    .until(() -> stack.number("SELECT count(DISTINCT owner) FROM outbox_shard") == relays.size());
            RelayProcess frozen = relays.get(random.nextInt(relays.size()));
            long epochs = stack.number("SELECT sum(epoch) FROM outbox_shard");
            frozen.freeze();
            try {
                // Somebody else has its shards by now.
                await().atMost(LATER)
                        .until(() -> stack.number("SELECT sum(epoch) FROM outbox_shard") > epochs
                                && stack.number(
                                                "SELECT count(*) FROM outbox_shard WHERE leased_until < clock_timestamp()")
                                        == 0);
            } finally {
                frozen.thaw();
            }
        });
    }

    @Test
    void aBrokerThatIsKilledCostsNothing() throws Exception {
        undergo("broker", Duration.ofSeconds(10), (relays, random) -> {
            stack.parts().kafkaProcess().kill();
            stack.parts().kafkaProcess().start();
            pause(random, 4_000);
        });
    }

    /** All clocks run out: of requests, of transactions, and of a producer that waits to send. */
    @Test
    @Tag("faults")
    void aBrokerThatIsUnavailableForNinetySecondsCostsNothing() throws Exception {
        undergo("no-broker-for-90-s", Duration.ofSeconds(1), (relays, random) -> {
            stack.parts().kafkaProcess().kill();
            Thread.sleep(90_000);
            stack.parts().kafkaProcess().start();
        });
    }

    @Test
    void aDatabaseThatIsKilledCostsNothing() throws Exception {
        StackProcess postgres = stack.parts().postgresProcess().orElseThrow();
        undergo("database", Duration.ofSeconds(10), (relays, random) -> {
            postgres.kill();
            postgres.start();
            pause(random, 4_000);
        });
    }

    @Test
    @Tag("ci")
    void anInstanceThatDiesBetweenTheTwoCommitsLeavesNoDuplicate() throws Exception {
        OutboxTable outbox = stack.outbox();
        UUID event = outbox.insert(OutboxRow.of("between"));
        try (Topics topics = new Topics(stack.parts().bootstrapServers());
                Connection blocker = stack.parts().postgres().connect();
                Statement statement = blocker.createStatement()) {
            blocker.setAutoCommit(false);
            // Kafka's commit goes through, and the mark has to wait.
            statement.execute("SELECT FROM outbox WHERE id = '" + event + "' FOR UPDATE");
            RelayProcess dying = stack.relay("dying", Map.of()).awaitReady();
            topics.await("outbox.event.between", event, LATER);
            dying.kill();
            // The server would still do what a dead client has asked for.
            outbox.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'outbox_relay'");
            await().atMost(LATER)
                    .until(() ->
                            stack.number("SELECT count(*) FROM pg_stat_activity WHERE usename = 'outbox_relay'") == 0);
            blocker.rollback();
            assertThat(stack.number("SELECT count(*) FROM outbox WHERE published_at IS NULL"))
                    .isEqualTo(1);

            RelayProcess next = stack.relay("next", Map.of()).awaitReady();

            await().atMost(LATER)
                    .until(() -> stack.number("SELECT count(*) FROM outbox WHERE published_at IS NULL") == 0);
            next.awaitMetric("outbox_relay_recovered_total", 1);
            UUID follower = outbox.insert(OutboxRow.of("between"));
            topics.await("outbox.event.between", follower, LATER);
            assertThat(topics.idsOf("outbox.event.between")).containsExactly(event, follower);
        }
    }

    /** As after an outage of the database, in which an instance stopped its work and could not say so. */
    @Test
    void aShardWhoseOwnerDoesNotWorkOnItIsTakenAgain() throws Exception {
        stack.relay("forgetful", Map.of()).awaitReady();
        await().atMost(LATER)
                .until(() -> stack.number("SELECT count(*) FROM outbox_shard WHERE owner IS NOT NULL") == 4);

        stack.outbox().execute("UPDATE outbox_shard SET epoch = epoch + 1");

        try (Topics topics = new Topics(stack.parts().bootstrapServers())) {
            for (int key = 0; key < 20; key++) {
                UUID event = stack.outbox().insert(OutboxRow.of("forgotten").key("k" + key));
                topics.await("outbox.event.forgotten", event, LATER);
            }
        }
    }

    @Test
    void aNoteThatIsOfOtherEventsMarksNone() throws Exception {
        OutboxTable outbox = stack.outbox();
        RelayProcess first = stack.relay("before-restore", Map.of()).awaitReady();
        try (Topics topics = new Topics(stack.parts().bootstrapServers())) {
            topics.await("outbox.event.restored", outbox.insert(OutboxRow.of("restored")), LATER);
            await().atMost(LATER)
                    .until(() -> stack.number("SELECT count(*) FROM outbox WHERE published_at IS NULL") == 0);
            first.stop();
            // As after a restore of the database to the moment before: other events get the same numbers. Each draws
            // two.
            long seq = stack.number("SELECT seq FROM outbox WHERE aggregate_type = 'restored'");
            outbox.execute("DELETE FROM outbox WHERE aggregate_type = 'restored'");
            outbox.execute("UPDATE outbox_shard SET batch = greatest(batch - 1, 0)");
            outbox.execute("SELECT setval('outbox_seq_seq', " + (seq - 1) + ", false)");
            UUID other = outbox.insert(OutboxRow.of("restored"));

            RelayProcess second = stack.relay("after-restore", Map.of()).awaitReady();

            topics.await("outbox.event.restored", other, LATER);
            assertThat(second.metric("outbox_relay_recovered_total")).isZero();
        }
    }

    private static Fault killing() {
        return (relays, random) -> {
            relays.get(random.nextInt(relays.size())).killAndRestart();
            pause(random, 3_000);
        };
    }

    private static void undergo(String name, Duration faults, Fault fault) throws Exception {
        long seed = Long.getLong("outbox.faults.seed", 1);
        System.out.printf("relay: %s, seed %d%n", name, seed);
        Random random = new Random(seed);
        Ledger ledger = new Ledger();
        List<RelayProcess> relays = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            relays.add(stack.relay(name + i, Map.of()).awaitReady());
        }
        try (EventReader reader = EventReader.start(
                        stack.parts().bootstrapServers(), event -> event.id().ifPresent(ledger::seen));
                Load load =
                        Load.start(stack.parts().postgres(), ledger, new FlowWatch(), TRANSACTIONS_PER_SECOND, seed)) {
            long end = System.nanoTime() + faults.toNanos();
            int happened = 0;
            while (System.nanoTime() < end) {
                fault.happen(relays, random);
                happened++;
            }
            load.close();
            awaitOutstanding(ledger, seed);
            // What would come twice has come by now: last events, so many that each shard has one, behind all others.
            List<UUID> last = new ArrayList<>();
            for (int key = 0; key < 40; key++) {
                last.add(stack.outbox().insert(OutboxRow.of("last-of-" + name).key("k" + key)));
            }
            try (Topics topics = new Topics(stack.parts().bootstrapServers())) {
                for (UUID each : last) {
                    topics.await("outbox.event.last-of-" + name, each, LATER);
                }
            }
            assertThat(reader.awaitCaughtUp(LATER)).isTrue();
            Verdict verdict = ledger.verdict();
            int faultsUntilNow = happened;
            assertThat(verdict)
                    .as(() -> "seed %d, %d faults%n%s".formatted(seed, faultsUntilNow, stack.logs()))
                    .isEqualTo(new Verdict(verdict.committed(), 0, 0, 0, 0, 0));
            FaultTable.add("three relays, " + name.replace('-', ' '), "polling relay", verdict, happened);
        }
    }

    /** A slow machine takes its time; only one on which nothing happens any more is a fault. */
    private static void awaitOutstanding(Ledger ledger, long seed) {
        for (long left = ledger.outstanding(); left > 0; left = ledger.outstanding()) {
            long before = left;
            try {
                await("less than " + before + " outstanding, seed " + seed)
                        .atMost(LATER)
                        .until(() -> ledger.outstanding() < before);
            } catch (ConditionTimeoutException e) {
                throw new AssertionError(e.getMessage() + "\n" + stack.logs(), e);
            }
        }
    }

    private static void pause(Random random, int most) throws InterruptedException {
        Thread.sleep(random.nextInt(most));
    }
}
