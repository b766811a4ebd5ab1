package io.outboxcdc.monitor;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.health.verdict.AlertCondition;
import io.outboxcdc.health.verdict.Health;
import io.outboxcdc.monitor.serve.SlotSummary;
import io.outboxcdc.pipeline.Words;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The output of {@code --once}. */
record SlotTable(
        Health verdict,
        List<SlotSummary> slots,
        List<AlertCondition> conditions,
        List<String> errors,
        List<String> notices) {

    String json() {
        return new ObjectMapper().valueToTree(this).toString();
    }

    String text() {
        List<String> lines = new ArrayList<>();
        if (!slots.isEmpty()) {
            lines.addAll(table());
            lines.add("");
        } else if (errors.isEmpty()) {
            lines.add("There is no replication slot.");
        }
        slots.stream()
                .filter(slot -> !slot.next().isEmpty())
                .forEach(slot -> (name(slot) + ": " + slot.next()).lines().forEach(lines::add));
        conditions.forEach(condition -> lines.add(condition.name() + " ("
                + String.join("/", condition.labels().values()) + "): " + condition.summary() + "."));
        notices.stream().flatMap(String::lines).forEach(lines::add);
        lines.add(verdict.name());
        // A cause can quote an application's name or a row filter.
        return lines.stream()
                .map(line -> line.replaceAll("[\\p{Cc}\\p{Cf}]", " "))
                .collect(Collectors.joining("\n"));
    }

    private List<String> table() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("SLOT", "TYPE", "STATE", "RETAINED", "HEADROOM", "TIME LEFT", "CAUSE"));
        for (SlotSummary slot : slots) {
            rows.add(List.of(
                    name(slot),
                    slot.type(),
                    slot.state(),
                    Words.bytes(slot.retainedBytes()),
                    Optional.ofNullable(slot.headroomBytes())
                            .map(Words::bytes)
                            .orElse(slot.limitBytes() == null ? "no limit" : "-"),
                    Optional.ofNullable(slot.etaSeconds()).map(Words::duration).orElse("-"),
                    slot.cause()));
        }
        String format = IntStream.range(0, rows.get(0).size())
                .mapToObj(column -> "%-"
                        + rows.stream()
                                .mapToInt(row -> row.get(column).length())
                                .max()
                                .orElseThrow() + "s")
                .collect(Collectors.joining("  "));
        return rows.stream()
                .map(row -> format.formatted(row.toArray()).stripTrailing())
                .toList();
    }

    private String name(SlotSummary slot) {
        return slots.stream().allMatch(other -> other.database().equals(slot.database()))
                ? slot.slot()
                : slot.database() + "/" + slot.slot();
    }
}
