package io.outboxcdc.it.repair;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** The audit, {@code verify}, {@code find} and a recovery say the same about a row after routine operations. */
@Tag("full")
class OneAnswerIT extends OperatedPipeline {

    @Test
    void aConsumersCopyIsNotADuplicateAndADeletedTopicIsALossDespiteAPurge() throws Exception {
        try (RoutinePipeline routine = start("purged")) {
            routine.deliver("not a topic", 1, "0");
            routine.own.run("deadletters discard --all").expect(0);
            routine.kafka.purge(routine.letters());
            List<String> events = routine.deliver("order", 100, "0");
            routine.kafka.copyLast(routine.topic("order"), routine.topic("order-dlt"));
            String copied = routine.kafka.ids(routine.topic("order-dlt")).get(0);
            routine.audit();
            assertThat(routine.findings("duplicated")).isEmpty();
            assertThat(report(routine, "verify", 0).path("verdict").asText()).isEqualTo("clean");

            routine.own.stop(routine.own.shards.get(0));
            routine.kafka.delete(routine.topic("order"));
            routine.round();

            assertThat(routine.findings("missing")).hasSameElementsAs(events);
            routine.retention();
            assertThat(routine.own.rowIds()).containsAll(events);
            assertThat(routine.own.run("slot recover").expect(0).number("/replayed"))
                    .isEqualTo(100);
            assertThat(routine.kafka.ids(routine.topic("order")))
                    .hasSameElementsAs(events)
                    .contains(copied);
            routine.audit();
            assertThat(routine.findings("missing")).isEmpty();
        }
    }

    @Test
    void verifiedEventsStayDeliveredWhenTheyExpireAndAnotherTopicIsRetired() throws Exception {
        try (RoutinePipeline routine = start("expired")) {
            routine.deliver("legacy", 1, "0");
            List<String> events = routine.deliver("order", 100, "0");
            routine.audit();
            routine.kafka.purge(routine.topic("order"));
            routine.kafka.set(routine.topic("order"), "retention.ms", "2592000000");
            routine.own.execute(OutboxTable.ofDeliveredRows("DELETE FROM outbox WHERE aggregate_type = 'legacy'"));
            routine.kafka.delete(routine.topic("legacy"));

            routine.audit();

            assertThat(report(routine, "audit list", 0).path("groups")).isEmpty();
            assertThat(report(routine, "verify", 0).path("verdict").asText()).isEqualTo("clean");
            assertThat(report(routine, "find " + events.get(0), 0)
                            .path("status")
                            .asText())
                    .isEqualTo("delivered");
            routine.own.stop(routine.own.shards.get(0));
            routine.own.execute("SELECT pg_drop_replication_slot('expired')");
            List<String> lost = routine.write("order", 3, "0");
            assertThat(routine.own.run("slot recover").expect(0).number("/possibly_removed"))
                    .isZero();
            assertThat(routine.kafka.ids(routine.topic("order"))).hasSameElementsAs(lost);
        }
    }

    @Test
    void updatedRowsOfAFormerRouteAreUnverifiedAndNotReplayed() throws Exception {
        try (RoutinePipeline routine = start("rerouted")) {
            List<String> events = routine.deliver("order", 101, "0");
            routine.audit();
            routine.reroute("moved");
            routine.deliver("order", 1, "0");
            routine.audit();
            routine.own.run("audit accept --unverified").expect(0);
            assertThat(report(routine, "verify", 0).path("verdict").asText()).isEqualTo("clean");

            routine.own.execute(OutboxTable.ofDeliveredRows("UPDATE outbox SET event_type = 'migrated'"));

            assertNoReplay(routine, 4);
            routine.audit();
            assertThat(routine.findings("missing")).isEmpty();
            assertThat(routine.findings("unverified")).hasSameElementsAs(events);
            assertThat(report(routine, "verify", 4).path("verdict").asText()).isEqualTo("undecided");
            assertThat(report(routine, "find " + events.get(0), 4)
                            .path("status")
                            .asText())
                    .isEqualTo("unknown");
            assertNoReplay(routine, 4);
            assertThat(routine.own.run("doctor").text()).contains("EVENTS_UNVERIFIED", "101 unverified");
            routine.own.run("replay " + events.get(0)).expect(0);
            routine.audit();
            assertThat(routine.findings("unverified")).hasSameElementsAs(events.subList(1, events.size()));
        }
    }

    @Test
    void recoveredEventsStayDeliveredAfterAChangedRoute() throws Exception {
        try (RoutinePipeline routine = start("recovered")) {
            List<String> events = routine.skip("order", 3);
            routine.audit();
            routine.own.run("slot recover").expect(0);
            routine.audit();
            routine.kafka.delete(routine.letters());

            routine.reroute("moved");
            routine.audit();

            assertThat(report(routine, "verify", 0).path("verdict").asText()).isEqualTo("clean");
            assertThat(report(routine, "find " + events.get(0), 0)
                            .path("status")
                            .asText())
                    .isEqualTo("delivered");
            assertNoReplay(routine, 0);
        }
    }

    @Test
    void otherProducersTransactionsDoNotDelayTheAudit() throws Exception {
        Map<String, Object> settings = Map.of("transactional.id", "other", "transaction.timeout.ms", 600_000);
        try (RoutinePipeline routine = start("bare");
                KafkaProducer<String, String> other = kafka().producer(settings)) {
            routine.kafka.create("unrelated", Map.of());
            other.initTransactions();
            other.beginTransaction();
            other.send(new ProducerRecord<>("unrelated", "open")).get();
            routine.reconfigure(ConnectorVariant.ROUTER + "route.topic.replacement", "${routedByValue}");
            routine.audit();

            routine.write("bare-order", 5, "0");
            List<String> lost = routine.skip("bare-order", 1);
            routine.audit();

            assertThat(routine.findings("missing")).isEqualTo(lost);
            assertThat(report(routine, "find " + lost.get(0), 3).path("status").asText())
                    .isEqualTo("lost");
            assertThat(routine.own
                            .run("slot recover --accept-loss")
                            .expect(0, 3)
                            .text())
                    .contains("outboxctl audit accept");
            other.abortTransaction();
        }
    }

    private static RoutinePipeline start(String name) throws Exception {
        return new RoutinePipeline(pipeline.stack(), name, Layout.SHIPPED);
    }

    private static JsonNode report(RoutinePipeline routine, String line, int exitCode) throws IOException {
        return routine.own.run(line).expect(exitCode).json();
    }

    private static void assertNoReplay(RoutinePipeline routine, int exitCode) throws Exception {
        assertThat(report(routine, "slot recover", exitCode).path("action").asText())
                .isEqualTo("none");
    }
}
