package io.outboxcdc.monitor.internal.incident;

import io.outboxcdc.health.internal.alert.AlertRule;
import io.outboxcdc.health.internal.alert.Severity;
import io.outboxcdc.monitor.alert.Alert;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

import static org.assertj.core.api.Assertions.assertThat;

class IncidentsPropertyTest {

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

    private static Timeline run(long seed, boolean restarts) throws IOException {
        Random random = new Random(seed);
        List<AlertRule> rules = random.ints(8, 0, AlertRule.values().length)
                .mapToObj(List.of(AlertRule.values())::get)
                .toList();
        Timeline timeline = new Timeline();
        for (int step = 0; step < 60; step++) {
            timeline.kafkaDown = random.nextInt(3) == 0;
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
