package io.outboxcdc.monitor.serve;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.verdict.Health;
import io.outboxcdc.health.verdict.Stage;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.incident.SlotDependencies;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.sql.TableName;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The dead-letter reasons and suggested commands on the page. */
record Overview(View view) {
    private static final String RECOVER = "outboxctl slot recover --dry-run";

    /** The states that also cause a failed task, missing heartbeats and the like, and that one command repairs. */
    private static final Set<SlotState> NEED_RECOVERY =
            EnumSet.of(SlotState.MISSING, SlotState.LOST, SlotState.OFFSET_GAP);

    Map<String, Long> deadLetters(ExpectedSlot slot) {
        Map<String, Long> byReason = new TreeMap<>();
        measured(Metric.DEAD_LETTERS_UNRESOLVED_BY_REASON, slot.database(), slot.slot())
                .filter(found -> found.value() > 0)
                .forEach(found -> byReason.put(found.label("reason"), (long) found.value()));
        return byReason;
    }

    /**
     * The first command that an operator should run for this alert. Empty if no command of ours applies.
     */
    String command(Alert alert) {
        List<SlotStatus> about = concerned(alert.labels()).toList();
        boolean noOutbox = !about.isEmpty()
                && about.stream().noneMatch(found -> found.expected().servesOutbox());
        // The alert's own text has the remedy for the server's WAL.
        if (alert.rule().isAboutServerWal()
                || alert.rule() == AlertRule.CONSUMER_STALLED
                || (noOutbox && alert.rule() != AlertRule.INBOX_PARKED && alert.rule() != AlertRule.INBOX_OVERDUE)) {
            return "";
        }
        Optional<SlotStatus> slot = slotOf(alert.labels());
        if (slot.flatMap(found -> found.observation().wrongDatabase()).isPresent()) {
            return "";
        }
        boolean needsRecovery = slot.filter(
                        found -> NEED_RECOVERY.contains(found.finding().state()))
                .isPresent();

        boolean paused = slot.filter(found -> Stage.slot(found.finding()).health() != Health.FAILING)
                .filter(found -> found.observation().reported().isHalted())
                .isPresent();
        boolean replayFirst = paused && slot.orElseThrow().observation().isReplayPending();
        boolean needsDiagnosis = slot.filter(Overview::hasDirectRemedy).isEmpty();
        String command = switch (alert.rule()) {
            case DEAD_LETTERS, DEAD_LETTERS_MANY, DEAD_LETTERS_UNRESOLVED -> "outboxctl deadletters list";
            case RECOVERY_SERVICE_GONE -> "outboxctl slot recover --watch";
            case AGGREGATES_HELD, AGGREGATES_HELD_LONG -> "outboxctl holds list";
            case INBOX_OVERDUE -> "outboxctl inbox list --include-retrying";
            case INBOX_PARKED ->
                forEach("outboxctl inbox list", view.parkedInboxes().getOrDefault(alert.group(), List.of()).stream());
            case PARTITIONS_SHORT, PARTITIONS_END_SOON, UPKEEP_FAILING ->
                forEach("outboxctl maintain", concerned(alert.labels()).map(Overview::outbox));
            case SLOT_MISSING, SLOT_LOST, OFFSET_GAP, EVENTS_OWED, EVENTS_MISSING -> RECOVER;
            default ->
                needsRecovery || replayFirst
                        ? RECOVER
                        : paused ? "outboxctl resume" : needsDiagnosis ? "outboxctl doctor" : "";
        };
        if (command.equals(RECOVER)
                && slot.flatMap(found -> found.observation().recoveryService())
                        .filter(service -> !service.waits())
                        .isPresent()
                && alert.rule() != AlertRule.EVENTS_MISSING) {
            return "";
        }
        boolean needsKafka = command.matches("outboxctl (deadletters|slot recover|doctor).*");
        return concerned(alert.labels())
                .findFirst()
                .map(found -> CommandHints.of(found.expected())
                        .complete(
                                needsKafka && found.observation().usesDebeziumServer() ? "outboxctl status" : command))
                .orElse(command);
    }

    /** Whether the alert's own text has a better step than doctor, which can take a minute. */
    private static boolean hasDirectRemedy(SlotStatus slot) {
        return slot.measures().forecast().lossImminent()
                || slot.observation()
                        .connectorFacts()
                        .flatMap(ConnectorFacts::firstFailure)
                        .filter(failure ->
                                failure.isAccessDenied() && failure.fix().isPresent())
                        .isPresent();
    }

    /** The alert's slot, or else all slots of its database or Connect cluster. */
    private Stream<SlotStatus> concerned(Map<String, String> labels) {
        return view.healthSample().slots().stream().filter(slot -> SlotDependencies.isAbout(labels, slot.expected()));
    }

    /** The pipelines that an alert with these labels is about. A database without slots counts as one. */
    List<String> pipelines(Map<String, String> labels) {
        List<String> keys = concerned(labels)
                .map(slot -> slot.expected().pipelineKey())
                .distinct()
                .toList();
        return keys.isEmpty() ? Stream.ofNullable(labels.get("database")).toList() : keys;
    }

    private static TableName outbox(SlotStatus slot) {
        return slot.observation()
                .publication()
                .map(facts -> facts.tables(slot.expected()).get(0))
                .orElse(slot.expected().tableId());
    }

    private static String forEach(String command, Stream<TableName> tables) {
        return tables.distinct()
                .map(table -> command
                        + CommandHints.option(
                                "--table",
                                table.unquoted().matches("[a-z_]+\\.[a-z_]+") ? table.unquoted() : table.sql()))
                .reduce((one, other) -> one + "; " + other)
                .orElse(command);
    }

    String subject(Alert alert) {
        return slotOf(alert.labels()).map(slot -> slot.expected().key()).orElse(alert.group());
    }

    private Optional<SlotStatus> slotOf(Map<String, String> labels) {
        return concerned(labels)
                .filter(slot -> labels.containsKey("slot") || labels.containsKey("connector"))
                .findFirst();
    }

    private Stream<Measurement> measured(Metric metric, String... labels) {
        return view.measurements().stream()
                .filter(found -> found.metric() == metric
                        && found.labels().subList(0, labels.length).equals(List.of(labels)));
    }
}
