package io.outboxcdc.it.repair;

import io.outboxcdc.it.fixture.ExpiredRecords;
import io.outboxcdc.it.fixture.RepairPipeline;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * One seeded sequence of routine operations without the audit, in which records expire and the slot is lost. Every second one ends
 * with a real loss before an expiry, which a recovery must not take for delivered.
 */
final class UnauditedSequence {
    private static final int STEPS = 6;
    private static final List<String> TYPES = List.of("order", "invoice");

    private final RoutinePipeline pipeline;
    private final RepairPipeline own;
    private final long seed;
    private final SplittableRandom random;
    private final List<String> steps = new ArrayList<>(List.of("no audit"));

    UnauditedSequence(RoutinePipeline pipeline, long seed) {
        this.pipeline = pipeline;
        this.own = pipeline.own;
        this.seed = seed;
        this.random = new SplittableRandom(seed);
    }

    List<String> run() {
        try {
            own.execute("DELETE FROM outbox_audit_mark; DELETE FROM outbox_audit_state");
            pipeline.deliver("invoice", 3, "0");
            expire("order");
            for (int n = 0; n < STEPS; n++) {
                step(TYPES.get(random.nextInt(TYPES.size())));
            }
            recover("order");
            if (Math.floorMod(seed, 2) == 1) {
                recoverALoss();
            }
            return steps;
        } catch (Exception | AssertionError e) {
            throw new AssertionError(
                    "-Droutine.seed=%s fails after:%n  %s%n%s".formatted(seed, String.join("\n  ", steps), e), e);
        }
    }

    private void step(String type) throws Exception {
        switch (random.nextInt(6)) {
            case 0 -> expire(type);
            case 1 -> recover(type);
            case 2 -> {
                steps.add("restart the connector");
                pipeline.restartConnector();
            }
            case 3 -> {
                steps.add("add a partition to " + type);
                pipeline.kafka.addPartition(pipeline.topic(type));
            }
            default -> {
                steps.add("write " + type);
                pipeline.deliver(type, 1 + random.nextInt(12), "0");
            }
        }
    }

    private void expire(String type) throws Exception {
        steps.add("write and expire " + type);
        pipeline.deliver(type, 1 + random.nextInt(12), "0");
        ExpiredRecords.awaitPassed(own.stack, own.address, own.name, "true");
        pipeline.kafka.purge(pipeline.topic(type));
    }

    private void recover(String type) throws Exception {
        steps.add("lose the slot with events of " + type);
        List<String> expected = records();
        loseSlot();
        List<String> missing = pipeline.write(type, 10, "0");
        expected.addAll(missing);

        own.run("slot recover").expect(0);

        List<String> found = records();
        assertThat(found).containsExactlyInAnyOrderElementsOf(expected);
        for (int key = 0; key < 5; key++) {
            assertThat(found).containsSubsequence(missing.get(key), missing.get(key + 5));
        }
    }

    private void recoverALoss() throws Exception {
        steps.add("LOSS: skip events");
        List<String> lost = pipeline.skip("order", 3);
        expire("order");
        loseSlot();

        assertThat(own.run("slot recover").expect(1).text()).contains("--removed-records");
        own.run("slot recover --removed-records=replay").expect(0, 3, 4);

        assertThat(records()).containsAll(lost);
    }

    private void loseSlot() throws SQLException {
        own.stop(own.shards.get(0));
        own.execute("SELECT pg_drop_replication_slot(?)", own.name);
    }

    private List<String> records() throws Exception {
        List<String> ids = new ArrayList<>();
        for (String type : TYPES) {
            ids.addAll(pipeline.kafka.ids(pipeline.topic(type)));
        }
        return ids;
    }
}
