package io.outboxcdc.it.repair;

import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.pipeline.postgres.Sql;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.function.Executable;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

import static io.outboxcdc.it.fixture.ConnectorVariant.ROUTER;
import static org.assertj.core.api.Assertions.assertThat;

/** One seeded sequence of routine operations. Every second one also has a real loss, of which only its own rows may be reported. */
final class RoutineSequence {

    private static final int STEPS = 12;
    private static final List<String> TYPES = List.of("order", "invoice");
    private static final Map<String, String> COMPACTED =
            Map.of("cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0");

    private final RoutinePipeline pipeline;
    private final RoutineKafka kafka;
    private final long seed;
    private final SplittableRandom random;
    private final List<String> steps = new ArrayList<>();
    private final List<String> formerTopics = new ArrayList<>();
    private final Set<String> lost = new HashSet<>();
    /** The rows of a deleted topic. Those whose records were already gone cannot be told from the lost ones. */
    private final Set<String> affected = new HashSet<>();

    RoutineSequence(RoutinePipeline pipeline, long seed) {
        this.pipeline = pipeline;
        this.kafka = pipeline.kafka;
        this.seed = seed;
        this.random = new SplittableRandom(seed);
    }

    /** Four consecutive seeds cover both layouts with and without a loss. */
    static Layout layout(long seed) {
        return Math.floorMod(seed, 4) < 2 ? Layout.SHIPPED : Layout.PARTITIONED;
    }

    List<String> run() {
        try {
            boolean hasLoss = Math.floorMod(seed, 2) == 1;
            int skipAt = hasLoss && random.nextBoolean() ? random.nextInt(STEPS) : -1;
            deliver("order", "0");
            deliver("invoice", "0");
            for (int n = 0; n < STEPS; n++) {
                if (n == skipAt) {
                    steps.add("LOSS: skip events");
                    lost.addAll(pipeline.skip(pick(TYPES), 3));
                }
                step();
                // The other operations happen while the monitor is down.
                if (random.nextInt(3) > 0) {
                    audit();
                }
            }
            if (hasLoss && skipAt < 0) {
                deleteLiveTopic();
            } else {
                sweep();
            }
            finish();
            return steps;
        } catch (Exception | AssertionError e) {
            throw new AssertionError(
                    "-Droutine.seed=%s fails on %s after:%n  %s%n%s"
                            .formatted(seed, layout(seed), String.join("\n  ", steps), e),
                    e);
        }
    }

    private void step() throws Exception {
        String type = pick(TYPES);
        String topic = pipeline.topic(type);
        switch (random.nextInt(18)) {
            case 0, 1 -> deliver(type, "0");
            case 2 -> deliver(type, "20 minutes");
            case 3 -> purgeLetters();
            case 4 -> onTopic("purge", type, () -> kafka.purge(topic));
            case 5 -> onTopic("expire, then raise retention.ms of", type, () -> kafka.expire(topic));
            case 6 -> onTopic("lower retention.ms of", type, () -> kafka.set(topic, "retention.ms", "3600000"));
            case 7 -> onTopic("add a partition to", type, () -> kafka.addPartition(topic));
            case 8 -> onTopic("copy to a retry topic from", type, () -> kafka.copyLast(topic, topic + "-dlt"));
            case 9 -> {
                kafka.create(pipeline.topic("state"), COMPACTED);
                deliver("state", "0");
                deliver("state", "0");
            }
            case 10 -> retireTopic();
            case 11 -> {
                steps.add("change the route");
                TYPES.forEach(each -> formerTopics.add(pipeline.topic(each)));
                pipeline.reroute("v" + steps.size());
            }
            case 12 -> {
                steps.add("change an option");
                pipeline.reconfigure(ROUTER + "event.type.header", "type" + steps.size());
            }
            case 13 ->
                sql(OutboxTable.ofDeliveredRows(
                        "UPDATE outbox SET event_type = 'migrated'" + pick(List.of("", " WHERE aggregate_id = 'k1'"))));
            case 14 ->
                sql(
                        "ALTER TABLE outbox ADD COLUMN filler float DEFAULT random(); ALTER TABLE outbox DROP COLUMN filler");
            case 15 -> {
                steps.add("restart the connector");
                pipeline.restartConnector();
            }
            case 16 -> {
                steps.add("restart the monitor, on a large table");
                pipeline.restartAudit(false);
            }
            default -> retention();
        }
    }

    private void deliver(String type, String age) throws Exception {
        steps.add("write " + type + (age.equals("0") ? "" : ", backdated"));
        // The rows of a compacted topic may expire without ever being seen.
        List<String> ids = pipeline.deliver(type, 1 + random.nextInt(12), age);
        pipeline.seen.addAll(type.equals("state") ? ids : List.of());
    }

    private void onTopic(String name, String type, Executable action) throws Exception {
        deliver(type, "0");
        if (random.nextBoolean()) {
            audit();
        }
        steps.add(name + " " + type);
        Assertions.assertDoesNotThrow(action);
    }

    private void purgeLetters() throws Exception {
        deliver("not a topic", "0");
        steps.add("discard, and purge the dead letters");
        pipeline.own.run("deadletters discard --all").expect(0);
        kafka.purge(pipeline.letters());
    }

    /** Deletes a topic of a former route, or one whose rows have all expired. */
    private void retireTopic() throws Exception {
        String type = "legacy" + steps.size();
        String topic = formerTopics.isEmpty() ? pipeline.topic(type) : formerTopics.remove(0);
        if (topic.endsWith(type)) {
            deliver(type, "0");
            audit();
            sql(OutboxTable.ofDeliveredRows("DELETE FROM outbox WHERE aggregate_type = '" + type + "'"));
        }
        if (kafka.exists(topic)) {
            steps.add("retire " + topic);
            kafka.delete(topic);
        }
    }

    private void deleteLiveTopic() throws Exception {
        String type = pick(TYPES);
        deliver(type, "0");
        sweep();
        steps.add("LOSS: delete the topic of " + type);
        affected.addAll(Sql.texts(pipeline.own.database, "SELECT id FROM outbox WHERE aggregate_type = ?", type));
        kafka.ids(pipeline.topic(type)).stream().filter(affected::contains).forEach(lost::add);
        assertThat(lost).isNotEmpty();
        kafka.delete(pipeline.topic(type));
        // The task may stop, so do not wait for the slot.
        pipeline.round();
        assertThat(pipeline.findings("missing")).isNotEmpty();
    }

    private void audit() throws SQLException {
        steps.add("audit");
        pipeline.audit();
        assertNoFalseAlarm();
    }

    /** The hourly scan, which retention waits for. */
    private void sweep() throws SQLException {
        pipeline.restartAudit(true);
        audit();
    }

    private void retention() throws Exception {
        sweep();
        steps.add("retention");
        Set<String> deleted = new HashSet<>(pipeline.own.rowIds());
        pipeline.retention();
        pipeline.own.rowIds().forEach(deleted::remove);
        assertThat(pipeline.seen).as("deleted, but never in Kafka").containsAll(deleted);
    }

    private void finish() throws Exception {
        assertNoFalseAlarm();
        List<String> open = new ArrayList<>(pipeline.findings("missing"));
        open.addAll(pipeline.findings("unverified"));
        assertThat(open).as("reported").containsAll(lost);
        steps.add("retention, with " + open.size() + " findings");
        pipeline.retention();
        if (!lost.isEmpty()) {
            assertThat(pipeline.own.rowIds()).containsAll(lost);
            return;
        }
        // A partition is reduced to its kept rows, and the tools agree with the audit about those.
        assertThat(pipeline.own.rowIds()).hasSameElementsAs(open);
        assertThat(pipeline.own
                        .run("slot recover" + (open.isEmpty() ? "" : " --removed-records=skip"))
                        .expect(0)
                        .json()
                        .path("status")
                        .asText())
                .isEqualTo("nothing-to-do");
        pipeline.own.run("audit accept --unverified").expect(0);
        pipeline.retention();
        assertThat(pipeline.own.rowIds()).isEmpty();
    }

    private void assertNoFalseAlarm() throws SQLException {
        assertThat(pipeline.findings("missing")).allMatch(id -> lost.contains(id) || affected.contains(id), "is lost");
        assertThat(pipeline.findings("duplicated")).isEmpty();
    }

    private void sql(String statement) throws SQLException {
        steps.add(statement);
        pipeline.own.execute(statement);
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
