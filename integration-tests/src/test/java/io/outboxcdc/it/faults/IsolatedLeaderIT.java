package io.outboxcdc.it.faults;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.faults.KafkaContinuityMatrixIT.awaitLeader;
import static io.outboxcdc.it.faults.KafkaIncident.TOPIC;
import static io.outboxcdc.it.faults.OffsetCollection.SOON;
import static org.awaitility.Awaitility.await;

/** A leader that has lost its controller keeps reporting the end offset that it had when its follower took over. */
@Tag("faults")
class IsolatedLeaderIT {

    @Test
    void aLeaderThatLostItsControllerIsNotALoss(@TempDir Path folder) throws Exception {
        try (FaultStack stack = FaultStack.start(Profile.EXACTLY_ONCE);
                IsolatedBroker leader = IsolatedBroker.join(stack.stack(), folder)) {
            KafkaIncident incident = KafkaIncident.on(stack, Profile.EXACTLY_ONCE);
            stack.deployAnew(Map.of("producer.override.request.timeout.ms", "2000"));
            try (Admin admin = incident.admin()) {
                await().atMost(SOON)
                        .until(() -> admin.describeCluster().nodes().get().size() == 2);
            }
            KafkaContinuityMatrixIT.create(incident, new NewTopic(TOPIC, Map.of(0, List.of(2, 1))));
            awaitLeader(incident, 2);
            incident.deliver(5);
            awaitCheckedReceipt(incident);

            leader.isolate();
            awaitLeader(incident, 1);
            incident.deliver(5);

            await().atMost(Duration.ofSeconds(40))
                    .until(() ->
                            Files.readString(stack.worker().log()).contains("a former leader reports for " + TOPIC));
            incident.deliver(1);
            stack.restartConnector();
            incident.deliver(1);
        }
    }

    /** The task has asked the partition's leader for its end, so its admin client knows that leader. */
    private static void awaitCheckedReceipt(KafkaIncident incident) {
        await().atMost(SOON)
                .until(() -> incident.query("SELECT concat(receipt -> 'topics' ->> '" + TOPIC + "') FROM outbox_slot")
                        .matches(".*:\\d+"));
    }
}
