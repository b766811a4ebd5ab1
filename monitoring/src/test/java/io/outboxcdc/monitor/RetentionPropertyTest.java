package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.metric.KafkaHistory;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Measurements;
import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.sample.Evaluator;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.Sampler;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.ConnectorView;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.OpenWriter;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.ServerFacts.Holder;
import io.outboxcdc.health.state.SlotFacts;
import io.outboxcdc.health.state.SlotFacts.SlotIdentity;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.health.state.WalCleanup;
import io.outboxcdc.health.verdict.AlertCondition;
import io.outboxcdc.health.verdict.Health;
import io.outboxcdc.health.verdict.HealthReport;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.alert.AlertEngine;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.catalog.ServerSettings;
import io.outboxcdc.pipeline.postgres.slot.SlotHarms;
import io.outboxcdc.sql.internal.task.Lsn;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;

import static org.assertj.core.api.Assertions.assertThat;

/** Whatever else the server and Connect show, a holder that stays put raises an alert about its WAL. */
class RetentionPropertyTest {

    private static final long MAX_WAL = 1L << 30;
    private static final long SEGMENT = 16 << 20;
    private static final Set<AlertRule> ABOUT_WAL = Set.of(AlertRule.RETAINED_MUCH, AlertRule.WAL_HELD_MUCH);

    @Tag("ci")
    @Property(tries = 50)
    void aHolderThatStaysPutAlertsWithinAMinuteAndStaysUnhealthy(
            @ForAll long seed, @ForAll ExpectedSlot.Kind kind, @ForAll Holder.Kind holder, @ForAll boolean watched) {
        Random random = new Random(seed);
        long rate = MAX_WAL / random.nextInt(30, 300);
        long due = Math.max(180, MAX_WAL / rate) + 60;
        int changeEvery = pick(random, List.of(5, 20, 1000));
        int restartAt = 5 * random.nextInt(100);
        Evaluator evaluator = evaluator();
        AlertEngine engine = new AlertEngine(new AlertEngine.Settings(Duration.ZERO, Map.of(), Set.of()));
        for (int second = 0; second < due + 60; second += 5) {
            if (second == restartAt) {
                Sampler.Saved saved = evaluator.save();
                evaluator = evaluator();
                evaluator.restore(saved);
            }
            Random facts = new Random(new SplittableRandom(seed + second / changeEvery).nextLong());
            Instant now = SampleBuilder.NOW.plusSeconds(second);
            Reading<ServerFacts> server = Reading.known(server(facts, holder, rate * second));
            List<SlotStatus> slots = evaluator.evaluate(
                    now, "shop", server, Optional.empty(), watched ? List.of(input(facts, kind)) : List.of());
            HealthSample healthSample = new HealthSample(
                    now, Duration.ZERO, List.of(evaluator.status("shop", server, any -> List.of())), slots, List.of());
            List<Measurement> measured = Measurements.of(healthSample, new Measurements.Extras(new KafkaHistory()));
            List<Alert> alerts = engine.evaluate(
                    now,
                    measured,
                    new AlertDetails(Set.of(), Duration.ZERO, Map.of(), Map.of()).of(healthSample, measured, Map.of()));

            if (second > due - 5) {
                assertThat(alerts)
                        .as("at %d s", second)
                        .anyMatch(alert -> ABOUT_WAL.contains(alert.rule())
                                && alert.resolved().isEmpty());
                assertThat(new HealthReport(
                                        Map.of(),
                                        AlertCondition.of(healthSample, measured, Set.of(), (rule, labels) -> false))
                                .verdict())
                        .isIn(Health.DEGRADED, Health.FAILING);
                assertThat(slots).noneMatch(slot -> slot.finding().state() == SlotState.OK);
            }
        }
    }

    private static Evaluator.Input input(Random random, ExpectedSlot.Kind kind) {
        SampleBuilder connector = SampleBuilder.healthy()
                .connector(
                        pick(random, List.of("RUNNING", "PAUSED", "STOPPED")),
                        pick(random, List.of("RUNNING", "FAILED")));
        Observation sample = pick(
                        random,
                        List.<Supplier<SampleBuilder>>of(
                                connector::noOffset,
                                connector::kafkaDown,
                                connector::noConnector,
                                () -> connector.recovered(random.nextInt(9), 9),
                                () -> connector.noOffset().config(Map.of())))
                .get()
                .build();
        return random.nextBoolean()
                ? new Evaluator.Input(
                        sample.expected().as(kind), sample.connector(), sample.connectorFacts(), sample.kafka())
                : new Evaluator.Input(
                        ExpectedSlot.discovered("shop", "outbox").as(kind),
                        new ConnectorView.NotWatched(),
                        Optional.empty(),
                        Optional.empty());
    }

    private static ServerFacts server(Random random, Holder.Kind kind, long bytes) {
        Lsn head = new Lsn(MAX_WAL + bytes);
        Holder process = new Holder("", kind, random.nextBoolean(), bytes - bytes % SEGMENT, 0, 0);
        SlotFacts slot = slot(random, kind == Holder.Kind.LOGICAL_SLOT, head.position());
        Map<String, SlotFacts> slots = process.isSlot() ? Map.of("outbox", slot) : Map.of();
        OptionalLong disk = maybeLong(random, 500 * MAX_WAL);
        return new ServerFacts(
                18,
                "1",
                Instant.EPOCH,
                1,
                Optional.empty(),
                random.nextBoolean(),
                head,
                head,
                head,
                new ServerSettings("logical", slot.safeWalSize(), MAX_WAL, 60_000, 0, SEGMENT, 10, 1, 10, 1, false),
                new ServerFacts.Wal(bytes, 0, false, disk, disk, WalCleanup.WORKING),
                slots,
                slots,
                List.of(process.isSlot() ? Holder.of(slot, head, 0) : process),
                maybe(
                                random,
                                new OpenWriter(
                                        random.nextBoolean(),
                                        "7",
                                        "9",
                                        600,
                                        "",
                                        OptionalDouble.empty(),
                                        Optional.empty()))
                        .stream()
                        .toList(),
                List.of(),
                List.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                Optional.empty(),
                SlotHarms.NONE);
    }

    private static SlotFacts slot(Random random, boolean logical, long head) {
        Optional<Integer> pid = maybe(random, random.nextInt(3));
        long sent = pick(random, List.of(MAX_WAL, head));
        return new SlotFacts(
                "outbox",
                new ReplicationSlot(
                        logical ? "pgoutput" : "",
                        "shop",
                        pid,
                        "",
                        false,
                        random.nextBoolean(),
                        random.nextInt(4) == 0,
                        Optional.of(new Lsn(MAX_WAL)),
                        maybe(random, new Lsn(pick(random, List.of(MAX_WAL, sent))))),
                pick(random, List.of("", "reserved", "extended", "unreserved")),
                maybeLong(random, 100 * MAX_WAL),
                0,
                Optional.empty(),
                false,
                random.nextInt(4) == 0,
                pid.map(found -> new SlotFacts.Walsender(
                        found,
                        "",
                        random.doubles(random.nextInt(2), 0, 60).findAny(),
                        maybe(random, new Lsn(sent)),
                        head - sent,
                        maybe(
                                random,
                                pick(
                                        random,
                                        List.of(
                                                "WalSenderWaitForWal",
                                                "WalSenderWriteData",
                                                "WalRead",
                                                "WaitForStandbyConfirmation"))),
                        random.nextInt(100),
                        random.nextInt(100))),
                maybe(random, new SlotFacts.Decoding(new SlotIdentity("", random.nextInt(9)), 1, maybeLong(random, 1))),
                pid.isEmpty() && random.nextBoolean(),
                OptionalDouble.empty());
    }

    private static <T> T pick(Random random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private static <T> Optional<T> maybe(Random random, T value) {
        return random.nextInt(3) == 0 ? Optional.empty() : Optional.of(value);
    }

    private static OptionalLong maybeLong(Random random, long value) {
        return random.nextBoolean() ? OptionalLong.empty() : OptionalLong.of(value);
    }

    private static Evaluator evaluator() {
        return new Evaluator(
                List.of(new DatabaseTarget(
                        "shop",
                        "",
                        "",
                        "",
                        List.of(),
                        Optional.empty(),
                        OptionalLong.empty(),
                        Optional.empty(),
                        List.of())),
                Thresholds.USUAL,
                Duration.ofSeconds(5));
    }
}
