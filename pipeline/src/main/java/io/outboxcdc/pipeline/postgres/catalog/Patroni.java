package io.outboxcdc.pipeline.postgres.catalog;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.outboxcdc.service.BoundedHttp;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/** A Patroni cluster's version and dynamic configuration, which decide the fate of a logical slot. */
public record Patroni(String version, JsonNode config) {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    public static Patroni read(URI url) throws IOException {
        String version = get(url, "/patroni").at("/patroni/version").asText("");
        if (version.isEmpty()) {
            throw new IOException("the response is not from Patroni");
        }
        return new Patroni(version, get(url, "/config"));
    }

    /** Whether it is a permanent slot, which Patroni copies to the standbys and advances there. */
    public boolean copies(String name, ReplicationSlot slot) {
        JsonNode declared = permanent(name);
        return declared.path("type").asText("logical").equals("logical")
                && declared.path("database").asText().equals(slot.database())
                && declared.path("plugin").asText().equals(slot.plugin());
    }

    /**
     * Whether Patroni would drop the slot. Patroni drops an inactive slot that it does not know, or that differs from its
     * declaration.
     */
    public boolean drops(String name, ReplicationSlot slot) {
        if (!permanent(name).isMissingNode()) {
            return !copies(name, slot);
        }
        Map<String, String> actual =
                Map.of("name", name, "type", "logical", "database", slot.database(), "plugin", slot.plugin());
        for (JsonNode ignored : config.path("ignore_slots")) {
            if (ignored.isObject()
                    && actual.entrySet().stream()
                            .allMatch(each -> ignored.path(each.getKey())
                                    .asText(each.getValue())
                                    .equals(each.getValue()))) {
                return false;
            }
        }
        // From version 4.1, Patroni leaves failover slots alone.
        return !slot.failover() || version.matches("([0-3]|4\\.0)(\\..*)?");
    }

    private JsonNode permanent(String name) {
        return Stream.of("permanent_replication_slots", "permanent_slots", "slots")
                .map(config::path)
                .filter(slots ->
                        !slots.isEmpty() && config.at("/postgresql/use_slots").asBoolean(true))
                .findFirst()
                .orElse(MissingNode.getInstance())
                .path(name);
    }

    private static JsonNode get(URI url, String path) throws IOException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url.toString().replaceAll("/+$", "") + path))
                .build();
        HttpResponse<String> response = BoundedHttp.send(request, HttpResponse.BodyHandlers.ofString(), TIMEOUT);
        if (response.statusCode() != HttpURLConnection.HTTP_OK) {
            throw new IOException("GET " + path + " returned HTTP " + response.statusCode());
        }
        try {
            return new ObjectMapper().readTree(response.body());
        } catch (JsonProcessingException e) {
            throw new IOException("the response to GET " + path + " is not JSON");
        }
    }
}
