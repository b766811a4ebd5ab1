package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.ConnectProxy;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

import static org.assertj.core.api.Assertions.assertThat;

/** Connect holds a request for offsets while Kafka is down, which outdates what the recovery service has read before. */
@Tag("full")
class SlowOffsetsIT extends OperatedPipeline {

    private final CompletableFuture<Boolean> requested = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    @Test
    void aSlotThatIsDroppedMeanwhileIsNotReportedAsStreaming() throws Exception {
        deployConnector();
        delivered(OutboxRow.of("order"));
        try (ConnectProxy proxy =
                new ConnectProxy(pipeline.stack().connectUrl(), this::holdOffsets, UnaryOperator.identity())) {
            Outboxctl service = Outboxctl.spawn(
                    environment(),
                    "slot",
                    "recover",
                    "--watch",
                    "--interval=500ms",
                    "--connector=outbox",
                    "--connect-url=" + proxy.url());
            try {
                assertThat(requested).succeedsWithin(SOON);
                dropSlot("outbox", "outbox");
                released.complete(true);

                service.awaitLine(" WAITING ", SOON);
                assertThat(service.output()).doesNotContain("STREAMING");

                connect().resume("outbox");
                service.awaitLine(" STREAMING ", SOON);
            } finally {
                released.complete(true);
                service.kill();
            }
        }
    }

    private boolean holdOffsets(String path) {
        if (path.endsWith("/offsets")) {
            requested.complete(true);
            return released.join();
        }
        return true;
    }
}
