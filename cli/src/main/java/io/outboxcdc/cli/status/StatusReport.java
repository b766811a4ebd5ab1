package io.outboxcdc.cli.status;

import io.outboxcdc.cli.console.CommandOutput;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.TimeLag;
import io.outboxcdc.health.verdict.Health;
import io.outboxcdc.health.verdict.HealthReport;
import io.outboxcdc.health.verdict.Stage;
import io.outboxcdc.health.verdict.StatusObserver;
import io.outboxcdc.health.verdict.UnidentifiedPipeline;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.Words;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Prints one status screen. */
final class StatusReport {
    private StatusReport() {}

    /** Returns the exit code. The stages and the lag are those of the worst shard. */
    static int print(CommandOutput output, StatusObserver.Status status) {
        List<SlotStatus> slots = status.slots();
        SlotStatus slot = status.worstShard();
        Observation sample = slot.observation();
        Optional<Double> rate = status.rate();
        List<Stage> stages =
                status.health().pipelines().getOrDefault(slot.expected().key(), List.of());
        Health verdict = status.health().verdict();
        Map<String, Object> figures = new LinkedHashMap<>();
        List<String> lines =
                new ArrayList<>(List.of(verdict + " at " + sample.now().truncatedTo(ChronoUnit.SECONDS)));
        stages.forEach(stage -> lines.add(line(stage)));
        if (sample.slot().isPresent()) {
            TimeLag lag = slot.measures().lag();
            figures.put("lag_seconds", lag.seconds());
            figures.put("lag_at_least", lag.atLeast());
            figures.put("retained_bytes", slot.measures().retainedBytes());
            lines.add("  Lag        %s; slot %s retains %s of WAL"
                    .formatted(
                            sample.recovery().isPresent() ? "not measured during a recovery" : lag(lag),
                            slot.expected().slot(),
                            Words.bytes(slot.measures().retainedBytes())));
        }
        sample.recovery().ifPresent(recovery -> {
            figures.put("recovery_published", recovery.published());
            figures.put("recovery_events", recovery.events());
        });
        rate.ifPresent(value -> figures.put("events_per_second", value));
        lines.add("  Rate       "
                + rate.map(value -> String.format(Locale.ROOT, "about %.1f events written per second", value))
                        .orElse("unknown"));
        status.backlog()
                .deadLetters()
                .flatMap(Reading::value)
                .ifPresent(count -> figures.put("unresolved_dead_letters", count));
        status.backlog().parked().value().ifPresent(count -> figures.put("parked_messages", count));
        status.backlog().held().value().ifPresent(held -> {
            figures.put("held_aggregates", held.aggregates());
            figures.put("held_events", held.events());
        });
        if (slots.size() > 1) {
            Map<String, Health> shards = new LinkedHashMap<>();
            slots.forEach(each -> shards.put(each.expected().slot(), HealthReport.ofShard(each)));
            shards.forEach((name, health) -> lines.add("  %-10s %-14s %s".formatted("Shard", health, name)));
            output.put("shards", shards);
        }
        String cause = !sample.isRelayed()
                        && (slot.finding().state() != SlotState.OK
                                || !slot.finding().next().isEmpty())
                ? Words.sentence(slot.finding().cause()) + " " + selectionHint(sample)
                        + slot.finding().next()
                : "";
        status.health().alerts().stream()
                .map(alert -> "  %-10s %-14s %s: %s".formatted("Alert", alert.health(), alert.name(), alert.summary()))
                .distinct()
                .forEach(lines::add);
        output.put("conditions", status.health().alerts());
        List<Problem> warnings = status.warnings();
        warnings.forEach(warning -> lines.add("  Warning    " + warning));
        output.put("warnings", warnings);
        output.put("stages", stages);
        output.put("figures", figures);
        output.put("cause", cause);
        output.put("notices", status.notices());
        if (!output.isJson()) {
            lines.forEach(output::advise);
            (cause + "\n").lines().forEach(output::advise);
            status.notices().stream().flatMap(String::lines).forEach(output::advise);
        }
        int exitCode = verdict == Health.HEALTHY ? 0 : verdict == Health.UNKNOWN ? 4 : 3;
        return output.finish(
                verdict.name().toLowerCase(Locale.ROOT), sample.server().value().isEmpty() ? 1 : exitCode);
    }

    /** Prints what is known without a slot, and returns the exit code. */
    static int print(CommandOutput output, UnidentifiedPipeline pipeline) {
        String cause = String.valueOf(pipeline.getMessage());
        output.put("conditions", List.of());
        output.put("warnings", pipeline.warnings());
        output.put("stages", pipeline.stages());
        output.put("figures", Map.of());
        output.put("cause", cause);
        if (!output.isJson()) {
            output.advise(Health.UNKNOWN + " at " + Instant.now().truncatedTo(ChronoUnit.SECONDS));
            pipeline.stages().forEach(stage -> output.advise(line(stage)));
            pipeline.warnings().forEach(warning -> output.advise("  Warning    " + warning));
            output.advise(cause);
        }
        return output.finish("unknown", pipeline.stages().get(0).health() == Health.UNKNOWN ? 1 : 4);
    }

    private static String line(Stage stage) {
        return "  %-10s %-14s %s".formatted(stage.name(), stage.health(), stage.detail());
    }

    /** A lower bound of a few seconds only tells how long this command has been sampling. */
    static String lag(TimeLag lag) {
        if (lag.atLeast() && lag.seconds() < Duration.ofMinutes(1).toSeconds()) {
            return "unknown, because the slot was already behind at the first sample";
        }
        return (lag.atLeast() ? "at least " : "") + Words.duration(lag.seconds());
    }

    /** Suggests the database's other slots. A missing slot that nothing refers to is more likely a wrong name than a lost slot. */
    private static String selectionHint(Observation sample) {
        String slot = sample.expected().slot();
        return sample.server()
                .value()
                .filter(server -> sample.connectorFacts().isEmpty()
                        && !server.registered().containsKey(slot))
                .map(server -> otherSlots(slot, server.slots().keySet()))
                .orElse("");
    }

    static String otherSlots(String wanted, Set<String> existing) {
        return existing.isEmpty() || existing.contains(wanted)
                ? ""
                : "The database has these logical slots: " + String.join(", ", new TreeSet<>(existing))
                        + ". If you meant one of them, pass --slot or --connector. Otherwise: ";
    }
}
