package io.outboxcdc.monitor.serve;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.alert.Diagnosis;
import io.outboxcdc.monitor.incident.Incident;
import io.outboxcdc.monitor.incident.IncidentText;
import io.outboxcdc.monitor.incident.Scope;
import io.outboxcdc.monitor.incident.SlotDependencies;

import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.outboxcdc.monitor.alert.Diagnosis.Kind.CAUSE;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.ERROR;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.EVENT_IDS;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.FINDING;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.LOCATION;

/**
 * The open incidents for the page, the most urgent first, and their alerts, causes first.
 *
 * @param visible selects what the reader may see of an alert
 */
record IncidentCards(View view, UnaryOperator<Diagnosis> visible) {

    void addTo(ArrayNode incidents, ArrayNode alerts) {
        SlotDependencies dependencies = SlotDependencies.of(view.healthSample());
        for (Incident incident :
                view.incidents().stream().sorted(Incident.URGENT_FIRST).toList()) {
            ObjectNode json = incidents
                    .addObject()
                    .put("id", incident.id())
                    .put("subject", incident.group().subject().toString())
                    .put("concern", incident.group().concern().name())
                    .put("since", incident.latest().since().toEpochMilli());
            incident.group().affected().stream().map(Scope::name).forEach(json.putArray("pipelines")::add);
            List<Alert> firing = incident.group().alerts();
            List<Alert> shown = Alert.withoutRepeats(firing.stream()
                    .map(alert -> alert.saying(visible.apply(alert.detail())))
                    .toList());
            Set<String> onCard = firing.isEmpty() || firing.get(0).clearing()
                    ? Set.of()
                    : card(json, shown.get(0), new IncidentText(incident.group(), dependencies));
            for (int i = 0; i < firing.size(); i++) {
                alert(alerts.addObject(), shown.get(i), onCard)
                        .put("incident", incident.id())
                        .put("summary", firing.get(i).headline())
                        .put("clearing", firing.get(i).clearing());
            }
        }
    }

    /** Says what a notification says, and returns those texts. */
    private static Set<String> card(ObjectNode json, Alert lead, IncidentText text) {
        json.put("cause", lead.cause());
        json.put("headline", text.headline(lead));
        json.put("step", IncidentText.step(lead));
        json.put("evidence", IncidentText.evidence(lead));
        json.put("safety", text.safety().orElse(""));
        json.put("runbook", lead.runbook().alertName());
        Stream<String> printed = lead.detail().only(CAUSE, LOCATION, ERROR, FINDING, EVENT_IDS).parts().stream()
                .map(Diagnosis.Part::text);
        return Stream.concat(printed, Stream.of(IncidentText.step(lead))).collect(Collectors.toSet());
    }

    private ObjectNode alert(ObjectNode json, Alert alert, Set<String> onCard) {
        Overview overview = new Overview(view);
        json.put("name", alert.rule().alertName());
        json.put("severity", alert.rule().severity().label());
        json.put("about", String.join(" ", alert.labels().values()));
        json.put("since", alert.since().toEpochMilli());
        json.put("detail", alert.text());
        json.put(
                "description",
                alert.saying(alert.detail().filter(part -> !onCard.contains(part.text())))
                        .describe());
        json.put("subject", overview.subject(alert));
        json.put("command", overview.command(alert));
        overview.pipelines(alert.labels()).forEach(json.putArray("pipelines")::add);
        return json;
    }
}
