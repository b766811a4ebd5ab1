package io.outboxcdc.it.repair;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.RepairModel;
import io.outboxcdc.it.fixture.RepairModel.Defect;
import io.outboxcdc.it.fixture.RepairModel.Event;
import io.outboxcdc.it.fixture.RepairModel.SlotState;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.pipeline.postgres.Sql;

import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** One seeded sequence. Each step acts on the pipeline and on the model, and Kafka must then match the model exactly. */
final class RepairSequence {
    private static final int STEPS = 14;
    private static final List<String> RECOVERY_STEPS =
            List.of("Stopping", "Listing", "Recreating", "Completing", "Replacing", "Resuming");

    private final RepairPipeline pipeline;
    private final long seed;
    private final SplittableRandom random;
    private final RepairModel model;
    private final RepairSettings settings;
    private final RepairChecks checks;
    private final RepairAudit audit;
    private final List<String> keys = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();

    RepairSequence(RepairPipeline pipeline, long seed) throws SQLException {
        this.pipeline = pipeline;
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.model = new RepairModel(pipeline.shards.size(), holds(seed));
        this.settings = new RepairSettings(pipeline, model, "tenant_" + Long.toHexString(seed));
        this.checks = new RepairChecks(pipeline, model);
        this.audit = new RepairAudit(pipeline, model);
        for (int key = 0; key < 2; key++) {
            keys.add(Sql.text(
                    pipeline.database,
                    "SELECT aggregate_id FROM generate_series(0, 99) n, concat(?::text, n) aggregate_id WHERE "
                            + pipeline.shards.get(key % pipeline.shards.size()).filter(),
                    seed + (key == 0 ? "x" : "y")));
        }
    }

    /** Consecutive seeds cover every layout with and without {@code hold}. */
    static boolean holds(long seed) {
        return Math.floorDiv(seed, Layout.values().length) % 2 == 0;
    }

    /** Returns the steps. Leaves every connector running and every letter resolved. */
    List<String> run() {
        try {
            pipeline.records().clear();
            steps.add(model.holds ? "hold" : "dead-letter");
            settings.deploy();
            if (SeededSettings.expiresUnaudited(seed) && !RepairAudit.ENABLED) {
                steps.add("expire a history");

                new RepairHistory(pipeline).writeAndExpire();
            }
            audit.round();
            write(5);
            while (steps.size() < STEPS) {
                checks.compare();
                audit.round();
                step();
            }
            finish();
            audit.finish();
            return steps;
        } catch (Exception | AssertionError e) {
            throw new AssertionError(
                    "-Drepair.seed=%s -Drepair.sequences=1 fails on %s after:%n  %s%n%s"
                            .formatted(seed, pipeline.layout, String.join("\n  ", steps), e),
                    e);
        }
    }

    private void step() throws Exception {
        int shard = random.nextInt(model.slots.size());
        switch (random.nextInt(18)) {
            case 0, 1 -> write(1 + random.nextInt(3));
            case 2, 3, 4, 5 -> replay();
            case 6, 7, 8 -> redrive();
            case 9 -> discard();
            case 10 -> retention();
            case 11, 12 -> fault(shard);
            case 13 ->
                settings.accept(pick(List.of(Defect.TOO_LARGE, Defect.BAD_CAST)))
                        .ifPresent(steps::add);
            case 14 -> settings.addColumn().ifPresent(steps::add);
            default -> {
                if (model.slots.get(shard) != SlotState.READ
                        && (model.slots.get(shard) != SlotState.STOPPED || oneIn(6))) {
                    recover(shard, oneIn(3));
                }
            }
        }
    }

    private void finish() throws Exception {
        for (int shard = 0; shard < model.slots.size(); shard++) {
            if (model.slots.get(shard) == SlotState.STOPPED) {
                fault(shard);
            }
            if (model.slots.get(shard) != SlotState.READ) {
                recover(shard, false);
            }
        }
        checks.compare();
        // A release can reject the next event.
        do {
            redriveAll();
            checks.compare();
        } while (!model.where(event -> event.unresolved).isEmpty());
        // Shows the positions and decisions that all earlier steps have left, and a last write exposes surplus records.
        replay("--aggregate-id=" + String.join(" --aggregate-id=", keys), model.events, "z", false);
        write(List.of(event(0, Defect.NONE), event(1, Defect.NONE)));
        checks.compare();
        settings.assertInEffect();
    }

    private void redriveAll() throws IOException {
        List<Event> letters = model.where(event -> event.unresolved);
        steps.add("redrive all " + letters);
        CommandResult all =
                pipeline.run("deadletters redrive --all --out-of-order --set=aggregate_type=order --set-null=headers");
        letters.forEach(event -> redriven(event, true));
        checks.assertReported(
                all, letters, !model.where(event -> event.unresolved).isEmpty());
    }

    private void write(int count) throws SQLException {
        write(Stream.generate(() -> event(oneIn(3) ? 1 : 0, oneIn(2) ? pick(List.of(Defect.values())) : Defect.NONE))
                .limit(count)
                .toList());
    }

    private void write(List<Event> events) throws SQLException {
        steps.add("write " + events);
        pipeline.write(events);
        events.forEach(model::insert);
    }

    private Event event(int key, Defect defect) {
        Event event = new Event(model.events.size() + 1, keys.get(key), key % model.slots.size(), defect);
        model.events.add(event);
        return event;
    }

    private void replay() throws IOException {
        Event one = pick(model.events);
        String name = pick(List.of("a", "b"));
        if (oneIn(2)) {
            replay(one.id.toString(), List.of(one), name, false);
        } else {
            replay("--aggregate-id=" + one.key, model.where(event -> event.key.equals(one.key)), name, oneIn(4));
        }
    }

    /** Nothing proves the order of the own table's rows without commit timestamps. The model still checks it. */
    private String unprovenOrder() {
        return pipeline.layout == Layout.OWN_TABLE && !SeededSettings.hasCommitTimes(seed)
                ? " --accept-reordering"
                : "";
    }

    private void replay(String selection, List<Event> selected, String name, boolean interrupt) throws IOException {
        if (model.slots.contains(SlotState.HALF_RECOVERED)) {
            return;
        }
        steps.add((interrupt ? "interrupted replay " : "replay ") + selected + " as " + name);
        List<Event> rows = selected.stream().filter(event -> event.hasRow).toList();
        List<Event> due = rows.stream()
                .filter(event -> !event.unresolved && !event.discarded && !event.replay.equals(name))
                .filter(event -> !model.isOfHeldAggregate(event))
                .limit(interrupt ? 1 : Long.MAX_VALUE)
                .toList();
        boolean skipsHeldEvents = rows.stream()
                .anyMatch(event -> !event.unresolved && !event.discarded && model.isOfHeldAggregate(event));
        CommandResult result = pipeline.run(
                "replay " + selection + " --name=" + name + (interrupt ? " --rate=1" : "") + unprovenOrder(),
                pipeline.name,
                Optional.of("Replayed").filter(step -> interrupt));
        if (model.slots.contains(SlotState.LOST)) {
            result.expect(1);
            return;
        }
        for (Event event : due) {
            event.replay = name;
            model.insert(event);
        }
        if (interrupt && !due.isEmpty()) {
            result.expect(-1);
        } else {
            checks.assertReported(result, due, skipsHeldEvents);

            assertThat(Stream.of("ALREADY_REPLAYED", "DEAD_LETTER", "DISCARDED", "HELD")
                            .mapToInt(reason -> result.number("/skipped/" + reason))
                            .sum())
                    .as(result.text())
                    .isEqualTo(rows.size() - due.size());
        }
    }

    private void redrive() throws IOException {
        List<Event> letters = model.where(event -> event.unresolved);
        if (letters.isEmpty() || model.slots.contains(SlotState.HALF_RECOVERED)) {
            return;
        }
        Event event = pick(letters);
        boolean correct = event.defect == Defect.BAD_TYPE || !oneIn(3);
        boolean inOrder = oneIn(3);
        String options =
                (correct ? " --set=aggregate_type=order --set-null=headers" : "") + (inOrder ? "" : " --out-of-order");
        steps.add("redrive " + event + options);
        CommandResult result = pipeline.run("deadletters redrive " + event.id + options);
        if (model.slots.contains(SlotState.LOST)) {
            result.expect(1);
        } else if (inOrder && result.exitCode() == 3 && result.number("/redriven") == 0) {
            // It may refuse where it cannot know the order.
            assertThat(result.number("/blocked/OUT_OF_ORDER") + result.number("/blocked/HELD_BACK"))
                    .as(result.text())
                    .isOne();
        } else {
            assertThat(model.where(later ->
                            inOrder && later.delivered && later.key.equals(event.key) && later.number > event.number))
                    .as("overtaken by")
                    .isEmpty();
            redriven(event, correct);
            checks.assertReported(result, List.of(event));
        }
    }

    private void redriven(Event event, boolean corrected) {
        event.unresolved = false;
        if (corrected) {
            event.defect = Defect.NONE;
            event.replay = "";
        }
        model.insert(event);
    }

    private void discard() throws IOException {
        List<Event> letters = model.where(event -> event.unresolved);
        if (!letters.isEmpty()) {
            Event event = pick(letters);
            steps.add("discard " + event);
            pipeline.run("deadletters discard " + event.id).expect(0);
            model.discard(event);
        }
    }

    private void retention() throws Exception {
        boolean bySql = oneIn(2);
        steps.add(bySql ? "retention by CALL" : "retention");
        new RepairRetention(pipeline, model, audit).run(bySql);
    }

    private void fault(int shard) throws SQLException {
        if (model.slots.get(shard) == SlotState.READ) {
            steps.add("stop " + shard);
            pipeline.stop(pipeline.shards.get(shard));
            model.slots.set(shard, SlotState.STOPPED);
        } else if (model.slots.get(shard) != SlotState.LOST) {
            steps.add("lose " + shard);
            pipeline.execute(
                    "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = ?",
                    pipeline.shards.get(shard).slot());
            model.slots.set(shard, SlotState.LOST);
        }
    }

    private void recover(int shard, boolean interrupt) throws IOException, SQLException {
        Optional<String> at =
                Optional.of(pick(RECOVERY_STEPS)).filter(step -> interrupt && model.slots.get(shard) == SlotState.LOST);
        steps.add(
                "recover " + shard + at.map(step -> ", interrupted at " + step).orElse(""));
        String command = "slot recover --wait=0s" + (pipeline.layout == Layout.OWN_TABLE ? " --accept-loss" : "")
                + unprovenOrder();
        String connector = pipeline.shards.get(shard).connector(pipeline.name);
        CommandResult result = SeededSettings.expiresUnaudited(seed)
                ? new RepairHistory(pipeline).recover(command, connector, at, steps)
                : pipeline.run(command, connector, at);
        if (at.isPresent()) {
            result.expect(-1);
            model.slots.set(shard, SlotState.HALF_RECOVERED);
        } else {
            // Letters and late events make its own verification unclean.
            assertThat(result.expect(0, 3, 4).number("/lost")).as(result.text()).isZero();
            model.recover(shard);
        }
    }

    private boolean oneIn(int chances) {
        return random.nextInt(chances) == 0;
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
