package io.outboxcdc.it.inbox;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Random;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Each committed event takes effect once and in order at the consumer, while consumers and the worker are killed. */
@Tag("full")
class KilledConsumerIT {

    private static final Duration LATER = Duration.ofMinutes(5);
    private static final int KEYS = 20;
    private static final Duration PAUSE = Duration.ofSeconds(40);

    @AutoClose
    private static InboxStack stack;

    @TempDir
    private Path logs;

    @SuppressWarnings("NullAway.Init") // before each test
    KilledConsumerIT() {}

    @BeforeAll
    static void start() throws SQLException {
        stack = InboxStack.start();
    }

    @Test
    void aProcessThatDiesBetweenTheTwoCommitsLeavesDuplicatesWithoutEffect() throws Exception {
        stack.createTopic("between", 2);
        for (int n = 1; n <= 50; n++) {
            for (int key = 0; key < KEYS; key++) {
                stack.send("between", "k" + key, n);
            }
        }
        stack.flush();
        try (ConsumerProcess dying = ConsumerProcess.start(
                stack, "between", "between", logs.resolve("dying.log"), Map.of("HALT_AFTER_COMMITS", "2"))) {
            dying.awaitExit(137);
        }
        long committed = stack.effects("between");
        assertThat(committed).isPositive().isLessThan(50 * KEYS);
        assertThat(50 * KEYS - stack.lag("between", "between"))
                .as("the last commit of the database is ahead of the offsets")
                .isLessThan(committed);

        try (ConsumerProcess next =
                ConsumerProcess.start(stack, "between", "between", logs.resolve("next.log"), Map.of())) {
            await().atMost(LATER).until(() -> stack.lag("between", "between") == 0);
            assertThat(next.isAlive()).isTrue();
        }
        assertThat(stack.effects("between")).isEqualTo(50 * KEYS);
        assertThat(stack.keysOutOfOrder("between")).isEmpty();
    }

    @Test
    void everyCommittedEventHasOneEffectInOrderWhileConsumersAndWorkerAreKilled() throws Exception {
        new Ordeal(stack, logs).undergo("killed", Duration.ofSeconds(20), PAUSE, new Worker());
    }

    @Test
    @Tag("faults")
    void everyCommittedEventHasOneEffectInOrderWhileConsumersAndWorkerAreKilledForMinutes() throws Exception {
        Duration length = Duration.ofSeconds(Long.getLong("inbox.fault.seconds", 120));
        new Ordeal(stack, logs).undergo("killed-long", length, PAUSE, new Worker());
    }

    /** Kafka Connect, which runs the connector. */
    private static final class Worker implements Ordeal.Publisher {

        @Override
        public String name() {
            return "worker";
        }

        @Override
        public void killAndStart(Random random) {
            stack.parts().connectProcess().kill();
            stack.parts().connectProcess().start();
        }

        @Override
        public void awaitRunning() {
            stack.awaitConnector(LATER);
        }
    }
}
