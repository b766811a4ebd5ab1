package io.outboxcdc.monitor.alert;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Fault;
import io.outboxcdc.health.alert.Severity;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Alertmanager's configuration, with the inhibition rules that follow from {@link Fault}. */
final class AlertmanagerConfig {

    private static final String ROUTES = """
            # Generated from %s. docker-compose.yml uses this file, and shows alerts only in the web UI.
            # To send them, add an integration such as slack_configs to each receiver.
            route:
              receiver: page
              group_by: [incident, database, slot, cluster]
              group_wait: 10s
              group_interval: 30s
              routes:
                - matchers: ['severity="warning"']
                  receiver: warning

            receivers:
              - name: page
              - name: warning

            # An alert with the label "incident" is never inhibited, because the monitor has already decided that it is news.
            inhibit_rules:
            """.formatted(Fault.class.getName());

    /** An alert can only inhibit those that fire after it. A rule that is not listed follows these, in the order of its declaration. */
    private static final List<AlertRule> FIRST_TO_FIRE = List.of(
            AlertRule.SLOT_LOST,
            AlertRule.SLOT_LOST_SOON,
            AlertRule.READER_MISSING,
            AlertRule.TASK_FAILS_AGAIN,
            AlertRule.HEARTBEAT_DEAD,
            AlertRule.HUNG_CLIENT,
            AlertRule.HEARTBEAT_OLD,
            AlertRule.STALLED_DOWNSTREAM,
            AlertRule.PREFLIGHT);

    private AlertmanagerConfig() {}

    /** The pages come first. */
    private static List<AlertRule> rules(Fault fault) {
        return Stream.concat(FIRST_TO_FIRE.stream(), Stream.of(AlertRule.values()))
                .distinct()
                .filter(rule -> rule.fault() == fault)
                .sorted(Comparator.comparing(AlertRule::severity))
                .toList();
    }

    static String yaml() {
        StringBuilder yaml = new StringBuilder(ROUTES);
        for (Fault fault : Fault.values()) {
            for (AlertRule source : rules(fault)) {
                targets(fault, source)
                        .collect(Collectors.groupingBy(
                                target -> sharedLabels(source, target), LinkedHashMap::new, Collectors.toList()))
                        .forEach((labels, targets) -> yaml.append(rule(source, targets, labels)));
            }
        }
        return yaml.toString();
    }

    private static Stream<AlertRule> targets(Fault fault, AlertRule source) {
        Stream<AlertRule> later = rules(fault).stream()
                .skip(rules(fault).indexOf(source) + 1L)
                .filter(target -> fault.isSymptom() || source.severity() == Severity.PAGE);
        Stream<AlertRule> explained = fault.explains().stream().flatMap(other -> rules(other).stream());
        return Stream.concat(later, explained)
                .filter(target -> source.severity().isAtLeast(target.severity()))
                .filter(target -> fault == Fault.KAFKA_OUTAGE
                        || !sharedLabels(source, target).isEmpty());
    }

    private static List<String> sharedLabels(AlertRule source, AlertRule target) {
        return source.condition().of().labels().stream()
                .filter(target.condition().of().labels()::contains)
                .toList();
    }

    private static String rule(AlertRule source, List<AlertRule> targets, List<String> labels) {
        String names = targets.stream()
                .map(target -> target.alertName().substring("Outbox".length()))
                .collect(Collectors.joining("|"));
        String equal = labels.isEmpty()
                ? "# No label names a slot's cluster. With several Kafka clusters, match each one's databases here."
                : "equal: " + labels;
        return """
                  - source_matchers: ['alertname="%s"', 'incident=""']
                    target_matchers: ['alertname=~"Outbox(%s)"', 'incident=""']
                    %s
                """.formatted(source.alertName(), names, equal);
    }
}
