package io.outboxcdc.it;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.stack.ConnectRest;

/** Creates the connector of a {@code KafkaConnector} and restores its state, as Strimzi does. The test decides when it reconciles. */
public record StandInOperator(ConnectRest connect, JsonNode resource) {

    public static final String PAUSE = "strimzi.io/pause-reconciliation";

    void deploy() {
        ObjectNode config = resource.at("/spec/config").deepCopy();
        config.put("connector.class", resource.at("/spec/class").asText());
        config.put("tasks.max", resource.at("/spec/tasksMax").asText());
        connect.put(name(), config.toString());
        connect.awaitRunning(name(), OperatedPipeline.SOON);
    }

    /** Applies a {@code kubectl annotate} command line. */
    void annotate(String command) {
        String[] annotation = command.replace("kubectl annotate kafkaconnector " + name() + " ", "")
                .split("=|-$", 2);
        ObjectNode annotations = resource.withObject("/metadata/annotations");
        if (annotation[1].isEmpty()) {
            annotations.remove(annotation[0]);
        } else {
            annotations.put(annotation[0], annotation[1]);
        }
    }

    void setState(String state) {
        resource.withObject("/spec").put("state", state);
        reconcile();
    }

    void reconcile() {
        String wanted = resource.at("/spec/state").asText("running");
        if (resource.at("/metadata/annotations").path(PAUSE).asBoolean()
                || connect.status(name()).orElseThrow().state().equalsIgnoreCase(wanted)) {
            return;
        }
        if (wanted.equals("stopped")) {
            connect.stop(name());
        } else {
            connect.resume(name());
        }
    }

    private String name() {
        return resource.at("/metadata/name").asText();
    }
}
