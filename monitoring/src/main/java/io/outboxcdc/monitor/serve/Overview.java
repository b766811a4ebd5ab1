package io.outboxcdc.monitor.serve;

import io.outboxcdc.admin.connect.ConnectClient;
import io.outboxcdc.admin.internal.health.CommandHints;
import io.outboxcdc.admin.internal.health.Health;
import io.outboxcdc.admin.internal.health.Stage;
import io.outboxcdc.admin.internal.metric.Measurement;
import io.outboxcdc.admin.internal.metric.Metric;
import io.outboxcdc.admin.internal.sample.SlotStatus;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.monitor.alert.Alert;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The dead-letter reasons and suggested commands on the page. */
record Overview(View view) {

    Map<String, Long> deadLetters(ExpectedSlot slot) {
        Map<String, Long> byReason = new TreeMap<>();
        measured(Metric.DEAD_LETTERS_UNRESOLVED_BY_REASON, slot.database(), slot.slot())
                .filter(found -> found.value() > 0)
                .forEach(found -> byReason.put(found.label("reason"), (long) found.value()));
        return byReason;
    }

    /**
     * The first command that an operator should run for this alert. The page groups a pipeline's alerts by this command, because
     * alerts with the same command have the same cause.
     */
    String command(Alert alert) {
        Optional<SlotStatus> slot = slotOf(alert);
        Optional<String> name =
                slot.flatMap(found -> found.expected().connector()).map(ExpectedSlot.ConnectorRef::name);

        boolean paused = slot.filter(found -> Stage.slot(found.finding()).health() != Health.FAILING)
                .flatMap(found -> found.observation().connectorFacts())
                .filter(found -> found.state().equals("PAUSED"))
                .isPresent();
        String command = switch (alert.rule()) {
            case DEAD_LETTERS, DEAD_LETTERS_MANY, DEAD_LETTERS_UNRESOLVED, AGGREGATES_HELD ->
                "outboxctl deadletters list";
            case INBOX_PARKED ->
                forEach("outboxctl inbox list", view.parkedInboxes().getOrDefault(alert.group(), List.of()).stream());
            case PARTITIONS_SHORT, PARTITIONS_END_SOON, UPKEEP_FAILING ->
                forEach("outboxctl maintain", concerned(alert).map(Overview::outbox));
            case SLOT_MISSING, SLOT_LOST, OFFSET_GAP, EVENTS_OWED -> "outboxctl slot recover --dry-run";
            default ->
                paused
                        ? "curl -X PUT \"${CONNECT_URL%/}" + ConnectClient.path(name.orElseThrow()) + "/resume\""
                        : "outboxctl doctor";
        };
        boolean needsKafka = command.matches("outboxctl (deadletters|slot recover|doctor).*");
        return concerned(alert)
                .findFirst()
                .map(found -> CommandHints.of(found.expected())
                        .complete(
                                needsKafka && found.observation().usesDebeziumServer() ? "outboxctl status" : command))
                .orElse(command);
    }

    /** The alert's slot, or else all slots of its database or Connect cluster. */
    private Stream<SlotStatus> concerned(Alert alert) {
        return slotOf(alert)
                .map(Stream::of)
                .orElseGet(() -> view.snapshot().slots().stream()
                        .filter(slot -> alert.labels().containsKey("database")
                                ? slot.expected().database().equals(alert.group())
                                : slot.expected()
                                        .connector()
                                        .filter(connector -> connector.cluster().equals(alert.group()))
                                        .isPresent()));
    }

    private static TableId outbox(SlotStatus slot) {
        return slot.observation()
                .publication()
                .map(facts -> facts.tables(slot.expected()).get(0))
                .orElse(slot.expected().tableId());
    }

    private static String forEach(String command, Stream<TableId> tables) {
        return tables.distinct()
                .map(table -> command
                        + CommandHints.option(
                                "--table",
                                table.toString().matches("[a-z_]+\\.[a-z_]+") ? table.toString() : table.sql()))
                .reduce((one, other) -> one + "; " + other)
                .orElse(command);
    }

    String subject(Alert alert) {
        return slotOf(alert).map(slot -> slot.expected().key()).orElse(alert.group());
    }

    private Optional<SlotStatus> slotOf(Alert alert) {
        return view.snapshot().slots().stream()
                .filter(slot -> slot.expected()
                                .key()
                                .equals(alert.group() + "/" + alert.labels().get("slot"))
                        || slot.expected()
                                .connector()
                                .filter(connector -> connector
                                        .toString()
                                        .equals(alert.group() + "/"
                                                + alert.labels().get("connector")))
                                .isPresent())
                .findFirst();
    }

    private Stream<Measurement> measured(Metric metric, String... labels) {
        return view.measurements().stream()
                .filter(found -> found.metric() == metric
                        && found.labels().subList(0, labels.length).equals(List.of(labels)));
    }
}
