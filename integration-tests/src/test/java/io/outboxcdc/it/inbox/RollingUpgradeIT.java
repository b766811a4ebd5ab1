package io.outboxcdc.it.inbox;

import io.outboxcdc.it.fixture.ReleasedBuild;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The last release's client runs on the current schema, before, beside and after the current client. */
@Tag("full")
class RollingUpgradeIT extends ConsumerFixture {

    @Test
    @SuppressWarnings("try") // The consumers are only closed.
    void eachClientSkipsWhatTheOtherHasClaimed(@TempDir Path folder) throws Exception {
        Path home = ReleasedBuild.V0_12_0.home();
        List<Path> client =
                List.of(home.resolve("outbox-client/target/classes"), home.resolve("outbox-sql/target/classes"));

        try (ConsumerProcess released =
                ConsumerProcess.start(stack, name, name, folder.resolve("log"), Map.of("FAILURES", "0.1"), client)) {
            sendFromTheFirst(10);
            try (Running current = consume(new Effects(name))) {
                await().atMost(SOON).until(() -> {
                    sendFromTheFirst(10);
                    return current.counts().repeats() > 0;
                });
                sendFromTheFirst(20);
                assertThat(current.counts().handled()).isPositive();
            }
            sendFromTheFirst(30);
        }

        assertThat(stack.keysOutOfOrder(name)).isEmpty();
    }

    /** Duplicates every earlier event, and adds the missing ones. */
    private void sendFromTheFirst(int last) {
        send(12, last);
        awaitNoLag();
        awaitEffects(12L * last);
    }
}
