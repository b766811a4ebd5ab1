package io.outboxcdc.monitor.recovery;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Diagnosis;
import io.outboxcdc.monitor.alert.AlertEngine;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The text of alerts, with the reason why a slot stays although it fills the disk. */
record DropDetails(AlertEngine.Details details, List<GuardedSlot> slots) implements AlertEngine.Details {

    @Override
    public Diagnosis of(AlertRule rule, Map<String, String> labels, boolean ended) {
        return details.of(rule, labels, ended).with(Diagnosis.Kind.FINDING, ended ? "" : outcomes(labels));
    }

    /** A new reason is notified again. Sizes and counts vary while it stays the same. */
    @Override
    public String reason(AlertRule rule, Map<String, String> labels) {
        return details.reason(rule, labels) + outcomes(labels).replaceAll("[0-9][0-9.,]*( [kMGT]?B)?", "");
    }

    private String outcomes(Map<String, String> labels) {
        return slots.stream()
                .filter(each -> each.slot().database().equals(labels.get("database")))
                .filter(each -> labels.getOrDefault("slot", each.slot().slot())
                        .equals(each.slot().slot()))
                .flatMap(each -> each.outcome().stream())
                .collect(Collectors.joining(" "));
    }
}
