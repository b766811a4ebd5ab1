package io.outboxcdc.monitor.serve;

import io.outboxcdc.admin.connect.ConnectClient;
import io.outboxcdc.admin.internal.health.Health;
import io.outboxcdc.admin.internal.health.Stage;
import io.outboxcdc.admin.internal.metric.Measurement;
import io.outboxcdc.admin.internal.metric.Metric;
import io.outboxcdc.admin.internal.sample.SlotStatus;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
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

    /** The first command to run. Alerts about one pipeline that share it have one cause, and the page groups them. */
    String command(Alert alert) {
        Optional<SlotStatus> slot = slotOf(alert);
        Optional<String> name =
                slot.flatMap(found -> found.expected().connector()).map(ExpectedSlot.ConnectorRef::name);
        String connector = name.filter(given -> !given.equals("outbox"))
                .map(given -> " --connector '" + given.replace("'", "'\\''") + "'")
                .orElse("");
        boolean paused = slot.filter(found -> Stage.slot(found.finding()).health() != Health.FAILING)
                .flatMap(found -> found.observation().connectorFacts())
                .filter(found -> found.state().equals("PAUSED"))
                .isPresent();
        return switch (alert.rule()) {
            case DEAD_LETTERS, DEAD_LETTERS_MANY, DEAD_LETTERS_UNRESOLVED, AGGREGATES_HELD ->
                "outboxctl deadletters list" + connector;
            case INBOX_PARKED -> "outboxctl inbox list";
            case PARTITIONS_SHORT, PARTITIONS_END_SOON, UPKEEP_FAILING -> "outboxctl maintain";
            case SLOT_MISSING, SLOT_LOST, OFFSET_GAP, EVENTS_OWED -> "outboxctl slot recover --dry-run" + connector;
            default ->
                paused
                        ? "curl -X PUT \"${CONNECT_URL%/}" + ConnectClient.path(name.orElseThrow()) + "/resume\""
                        : "outboxctl doctor" + connector;
        };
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
