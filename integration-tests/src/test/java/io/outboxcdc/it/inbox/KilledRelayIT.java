package io.outboxcdc.it.inbox;

import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.RelayStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** As {@link KilledConsumerIT}, with three instances of the polling relay in the place of the connector. */
@Tag("faults")
class KilledRelayIT {

    private static final Duration LENGTH = Duration.ofSeconds(Long.getLong("inbox.fault.seconds", 120));

    @TempDir
    private Path folder;

    @SuppressWarnings("NullAway.Init") // in the test
    KilledRelayIT() {}

    @Test
    void everyCommittedEventHasOneEffectInOrderWhileConsumersAndRelaysAreKilled() throws Exception {
        try (InboxStack stack = InboxStack.startWithoutConnector();
                Relays relays = new Relays(RelayStack.takeOver(stack.parts(), folder))) {
            new Ordeal(stack, folder).undergo("relayed", LENGTH, Duration.ofSeconds(6), relays);
        }
    }

    private record Relays(List<RelayProcess> instances) implements Ordeal.Publisher, AutoCloseable {

        @Override
        public String name() {
            return "relays";
        }

        @Override
        public void killAndStart(Random random) throws IOException {
            instances.get(random.nextInt(instances.size())).killAndRestart();
        }

        @Override
        public void awaitRunning() {
            instances.forEach(RelayProcess::awaitReady);
        }

        @Override
        public void close() {
            instances.forEach(RelayProcess::close);
        }
    }
}
