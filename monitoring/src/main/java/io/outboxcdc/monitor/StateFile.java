package io.outboxcdc.monitor;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.metric.KafkaHistory;
import io.outboxcdc.health.sample.Sampler;
import io.outboxcdc.health.state.TimeSeries;
import io.outboxcdc.monitor.act.RestartPlan;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.alert.AlertEngine;
import io.outboxcdc.monitor.alert.NotificationQueue;
import io.outboxcdc.monitor.discovery.Bindings;
import io.outboxcdc.monitor.incident.Incident;
import io.outboxcdc.monitor.incident.Notification;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The state that survives a restart, in one JSON file that is replaced as a whole. */
record StateFile(Path file) {

    private static final Logger LOG = LoggerFactory.getLogger(StateFile.class);
    static final int FORM = 3;
    private static final Set<String> RULES =
            Arrays.stream(AlertRule.values()).map(AlertRule::name).collect(Collectors.toUnmodifiableSet());
    private static final ObjectMapper JSON = JsonMapper.builder()
            .addModule(new Jdk8Module())
            .addModule(new JavaTimeModule())
            .addMixIn(TimeSeries.Point.class, AsArray.class)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            // Reject an older file that lacks a field, because the null would crash the monitor at startup.
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .build();

    /**
     * The file's content.
     *
     * @param written the time of the save; empty in files of earlier versions
     * @param receivers the sent and pending alerts of each receiver
     * @param kafka what was observed in Kafka; like the components after it, empty in files of earlier versions
     * @param bindings the discovered connectors of the first database; also empty if the configuration names the slots
     * @param furtherBindings those of the other databases
     */
    record State(
            int form,
            Optional<Instant> written,
            Sampler.Saved samples,
            List<AlertEngine.Track> alerts,
            Map<String, NotificationQueue.Saved<Alert>> receivers,
            Map<String, RestartPlan> restarts,
            Optional<KafkaHistory.Saved> kafka,
            Optional<SavedIncidents> incidents,
            Optional<Map<String, Boolean>> recoveryServices,
            Optional<Bindings> bindings,
            Optional<List<Bindings>> furtherBindings) {

        List<Bindings> allBindings() {
            return Stream.concat(bindings.stream(), furtherBindings.orElse(List.of()).stream())
                    .toList();
        }
    }

    /** The open incidents, and the sent and pending notifications of each receiver. */
    record SavedIncidents(List<Incident> open, Map<String, NotificationQueue.Saved<Notification>> receivers) {}

    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    private interface AsArray {}

    /**
     * Call this at startup. A missing folder would otherwise go unnoticed until a restart has lost the state.
     *
     * @throws IOException if the folder does not exist
     */
    void requireFolder() throws IOException {
        Path folder = file.toAbsolutePath().getParent();
        if (folder != null && !Files.isDirectory(folder)) {
            throw new IOException("state.file is '" + file + "', and there is no folder " + folder
                    + "; create it, or choose another path");
        }
    }

    /** The previous run's state; empty if there is none or it cannot be parsed. */
    Optional<State> read() {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            JsonNode content = JSON.readTree(file.toFile());
            leaveOutRulesOfOtherVersions(content);
            leaveOutUnreadableIncidents(content);
            return content.path("form").asInt() == FORM
                    ? Optional.of(JSON.treeToValue(content, State.class))
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("The state file {} cannot be read; starting with empty state: {}", file, e.getMessage());
            return Optional.empty();
        }
    }

    /** Removes the entries of rules that this version lacks, so that the rest of the file remains usable. */
    private static void leaveOutRulesOfOtherVersions(JsonNode content) {
        List<JsonNode> lists = new ArrayList<>(content.path("receivers").findValues("waiting"));
        lists.add(content.path("alerts"));
        for (JsonNode list : lists) {
            Iterator<JsonNode> alerts = list.elements();
            while (alerts.hasNext()) {
                if (!RULES.contains(alerts.next().path("rule").asText())) {
                    alerts.remove();
                }
            }
        }
    }

    /** Incidents can name the rules of another version too. The firing alerts then open them again. */
    private static void leaveOutUnreadableIncidents(JsonNode content) {
        if (content instanceof ObjectNode state && state.hasNonNull("incidents")) {
            try {
                JSON.treeToValue(state.get("incidents"), SavedIncidents.class);
            } catch (IOException e) {
                LOG.warn("The saved incidents cannot be read, so those that are still open will notify again.");
                state.remove("incidents");
            }
        }
    }

    void write(State state) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".next");
        JSON.writeValue(next.toFile(), state);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
}
