package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** The upgrade guide's steps find and replay an event that the connector has passed without delivering it. */
@Tag("full")
class SkippedEventsIT extends OperatedPipeline {

    @Test
    void verifyNamesItAndARecoveryReplaysIt() throws Exception {
        pipeline.deployConnector();
        UUID before = delivered(OutboxRow.of("marker"));
        UUID skipped = outbox.insertUnpublished();
        UUID after = delivered(OutboxRow.of("marker"));
        outbox.awaitConfirmed(SOON);
        assertThat(run(3, "verify").everything()).contains(skipped.toString());

        Outboxctl.startWith(environment(), "slot", "recover", "--full", "--yes").awaitExit(SOON);

        topics.await("outbox.event.marker", skipped, SOON);
        assertThat(topics.idsOf("outbox.event.marker")).containsExactlyInAnyOrder(before, skipped, after);
    }
}
