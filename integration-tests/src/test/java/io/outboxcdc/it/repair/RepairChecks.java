package io.outboxcdc.it.repair;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.RepairModel;
import io.outboxcdc.it.fixture.RepairModel.Event;
import io.outboxcdc.it.fixture.RepairModel.SlotState;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.pipeline.model.Shard;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Compares Kafka, the holds, the tasks and the commands' reports with the model. */
record RepairChecks(RepairPipeline pipeline, RepairModel model) {
    void compare() {
        await().atMost(RepairPipeline.SOON)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> {
                    pipeline.assertNoTaskFailed();
                    assertThat(comparable(pipeline.records())).isEqualTo(comparable(model.kafka));
                    assertThat(pipeline.waiting()).containsExactlyInAnyOrderElementsOf(model.waiting());
                });
        for (Shard shard : pipeline.shards) {
            if (model.slots.get(shard.number() - 1) == SlotState.READ) {
                pipeline.awaitRunning(shard);
            }
        }
    }

    void assertReported(CommandResult result, List<Event> reinserted) {
        assertReported(result, reinserted, false);
    }

    void assertReported(CommandResult result, List<Event> reinserted, boolean skipsHeldEvents) {
        boolean rejected = reinserted.stream().map(this::outcome).anyMatch("/dead_lettered"::equals);
        result.expect(rejected || skipsHeldEvents ? 3 : 0);
        for (String count : List.of("/pending", "/held", "/delivered", "/dead_lettered")) {
            assertThat(result.number(count))
                    .as("%s in %s", count, result.text())
                    .isEqualTo(reinserted.stream()
                            .map(this::outcome)
                            .filter(count::equals)
                            .count());
        }
    }

    private String outcome(Event event) {
        if (!model.isRead(event)) {
            return "/pending";
        }
        if (model.isFollower(event)) {
            return "/held";
        }
        return event.unresolved ? "/dead_lettered" : "/delivered";
    }

    /** One key's letters can be of different aggregate types, whose holds are independent. */
    private Map<String, List<String>> comparable(Map<String, List<String>> records) {
        Map<String, List<String>> copy = new TreeMap<>(records);
        copy.replaceAll((key, values) -> model.holds && key.endsWith(" letters")
                ? values.stream().sorted().toList()
                : values);
        return copy;
    }
}
