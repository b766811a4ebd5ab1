package io.outboxcdc.monitor.incident;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Severity;
import io.outboxcdc.monitor.alert.Alert;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

import static org.assertj.core.api.Assertions.assertThat;

class IncidentsPropertyTest {

    private static final Set<AlertRule> LIMITS =
            Set.of(AlertRule.SLOT_LOST_SOON, AlertRule.SLOT_UNRESERVED, AlertRule.DISK_FULL_IN_MINUTES);

    @Property(tries = 40)
    void everyFiringAlertIsInOneOpenIncidentOfAtLeastItsSeverityAcrossRestarts(@ForAll long seed) throws IOException {
        Timeline restarted = run(seed, true);

        assertThat(restarted.received).containsExactlyInAnyOrderElementsOf(run(seed, false).received);
        assertThat(restarted.incidents).noneMatch(Incident::open);
        assertThat(restarted.received.stream()
                        .collect(Collectors.groupingBy(Notification::incident))
                        .values())
                .allSatisfy(all -> {
                    assertThat(all)
                            .extracting(Notification::sequence)
                            .startsWith(1)
                            .isSorted()
                            .doesNotHaveDuplicates();
                    assertThat(all)
                            .filteredOn(each -> each.resolved().isPresent())
                            .containsExactly(all.get(all.size() - 1));
                });
    }

    @Property(tries = 40)
    void aPageThatKeepsFiringIsNamedWithinTenMinutesAndALimitAtOnce(@ForAll long seed) throws IOException {
        Random random = new Random(seed);
        List<AlertRule> rules = new ArrayList<>(List.of(
                AlertRule.KAFKA_UNREADABLE,
                AlertRule.READER_MISSING,
                AlertRule.HEARTBEAT_DEAD,
                AlertRule.SLOT_LOST_SOON,
                AlertRule.SLOT_LOST));
        random.ints(6, 0, AlertRule.values().length)
                .mapToObj(List.of(AlertRule.values())::get)
                .forEach(rules::add);
        Timeline timeline = new Timeline();
        for (int step = 0; step < 30; step++) {
            AlertRule rule = rules.get(random.nextInt(rules.size()));
            String pipeline = List.of("a", "b", "etl").get(random.nextInt(3));
            switch (random.nextInt(11)) {
                case 10 -> {
                    timeline.fillingDisk.clear();
                    timeline.fillingDisk.add(pipeline);
                    timeline.fire(1, pipeline, AlertRule.DISK_FULL_IN_MINUTES);
                }
                case 0 -> timeline.restart();
                case 1 -> timeline.kafkaDown = !timeline.kafkaDown;
                case 2 ->
                    timeline.flow = List.of(SlotDependencies.Flow.values()).get(random.nextInt(3));
                case 3 -> {
                    timeline.permanentFailures.clear();
                    timeline.permanentFailures.add(random.nextBoolean() ? pipeline : "");
                    timeline.fail(pipeline, "cause " + random.nextInt(2));
                }
                case 4, 5 -> timeline.end(1, pipeline, rule);
                default -> timeline.fire(1, pipeline, rule);
            }
            for (int sample = random.nextInt(12); sample >= 0; sample--) {
                timeline.firing.values().forEach(alert -> assertNamedInTime(alert, timeline));
                timeline.pass(30);
            }
        }
    }

    private static void assertNamedInTime(Alert alert, Timeline timeline) {
        if (alert.rule().severity() == Severity.PAGE
                && !alert.since().plusSeconds(600).isAfter(timeline.now)) {
            assertThat(isNamed(alert, timeline)).as("%s is named", alert).isTrue();
        }
        if (LIMITS.contains(alert.rule())) {
            assertThat(timeline.firing.values())
                    .as("an alert about the limit of %s is named", alert)
                    .anyMatch(other -> LIMITS.contains(other.rule())
                            && other.labels().equals(alert.labels())
                            && isNamed(other, timeline));
        }
    }

    private static boolean isNamed(Alert alert, Timeline timeline) {
        return timeline.received.stream()
                .anyMatch(sent -> sent.alerts().contains(alert)
                        && (sent.text() + ",").contains(alert.rule().alertName() + ","));
    }

    private static Timeline run(long seed, boolean restarts) throws IOException {
        Random random = new Random(seed);
        List<AlertRule> rules = random.ints(8, 0, AlertRule.values().length)
                .mapToObj(List.of(AlertRule.values())::get)
                .toList();
        Timeline timeline = new Timeline();
        for (int step = 0; step < 60; step++) {
            timeline.kafkaDown = random.nextInt(3) == 0;
            timeline.fillingDisk.clear();
            timeline.fillingDisk.add(List.of("a", "b", "").get(step / 7 % 3));
            timeline.flow = List.of(SlotDependencies.Flow.values()).get(random.nextInt(3));
            AlertRule rule = rules.get(random.nextInt(rules.size()));
            String pipeline = List.of("a", "b", "unwatched").get(random.nextInt(3));
            if (random.nextBoolean()) {
                timeline.fire(random.nextInt(400), pipeline, rule);
            } else {
                timeline.end(random.nextInt(400), pipeline, rule);
            }
            if (random.nextInt(5) == 0 && restarts) {
                timeline.restart();
            }
            timeline.firing.values().forEach(alert -> assertCovered(alert, timeline));
        }
        return timeline.repairAll();
    }

    private static void assertCovered(Alert alert, Timeline timeline) {
        List<Incident> owners = timeline.incidents.stream()
                .filter(incident -> incident.group().alerts().contains(alert))
                .toList();
        assertThat(owners)
                .singleElement()
                .matches(Incident::open)
                .matches(incident -> incident.severity().isAtLeast(alert.rule().severity()));
        assertThat(timeline.received)
                .anyMatch(sent -> sent.incident().equals(owners.get(0).id())
                        && (sent.pages() || alert.rule().severity() == Severity.WARNING));
    }
}
