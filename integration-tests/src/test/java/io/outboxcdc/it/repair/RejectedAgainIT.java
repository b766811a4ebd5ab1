package io.outboxcdc.it.repair;

import io.outboxcdc.it.fixture.OperatedPipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** A repair whose event becomes a dead letter has not succeeded. */
@Tag("full")
class RejectedAgainIT extends OperatedPipeline {
    @Test
    void aReplayAndARedriveIntoATopicWithALowerLimitAreIncomplete() throws Exception {
        pipeline.deployConnector();
        UUID id = UUID.randomUUID();
        outbox.execute("INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) SELECT '" + id
                + "', 'small', 'a', to_jsonb(string_agg(md5(n::text), '')) FROM generate_series(1, 7000) n");
        topics.await("outbox.event.small", id, SOON);
        kafka().configure("outbox.event.small", "max.message.bytes", "65536");
        run(0, "restart");

        assertThat(json(3, "replay --yes " + id).path("dead_lettered").asInt()).isOne();
        kafka().deleteRecordsBefore(
                        "outbox.event.small",
                        topics.records("outbox.event.small").get(0).partition(),
                        -1);
        assertThat(json(3, "deadletters redrive --all --yes")
                        .path("dead_lettered")
                        .asInt())
                .isOne();
    }
}
