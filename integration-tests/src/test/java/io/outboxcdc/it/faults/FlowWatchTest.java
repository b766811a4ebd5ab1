package io.outboxcdc.it.faults;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import static org.assertj.core.api.Assertions.assertThat;

/** A trial's recovery time ignores events that belong to the previous fault. */
class FlowWatchTest {

    @Test
    void anEventThatArrivesJustWhenTheNextFaultBeginsIsNotARecoveryFromIt() {
        FlowWatch flow = new FlowWatch();
        UUID id = UUID.randomUUID();
        AtomicBoolean over = new AtomicBoolean();
        CompletableFuture<Void> reader = CompletableFuture.runAsync(
                () -> {
                    while (!over.get()) {
                        flow.arrived(id);
                    }
                },
                Thread.ofPlatform()::start);

        try {
            for (int fault = 0; fault < 200_000; fault++) {
                flow.faultIsOver();
                flow.commitIsSent(List.of(id));
                flow.faultBegins();

                assertThat(flow.recovery()).isEmpty();
            }
        } finally {
            over.set(true);
            reader.join();
        }
    }
}
