package io.outboxcdc.it;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.admin.internal.alert.AlertRule;
import io.outboxcdc.admin.internal.read.DatabaseTarget;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.monitor.config.ConfigurationReader;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Starts monitors in this JVM, and reads the pages of any monitor. */
public final class TestMonitors {

    private static final ObjectMapper JSON = new ObjectMapper();

    private TestMonitors() {}

    public static SlotMonitor start(Path file, Map<String, String> environment) throws Exception {
        return SlotMonitor.start(ConfigurationReader.read(file, environment, AlertRule.names()));
    }

    /** On a free port, with its configuration and its state in the folder. */
    public static SlotMonitor start(Path folder, Map<String, String> environment, List<String> settings)
            throws Exception {
        List<String> lines = new ArrayList<>(List.of("http.port=0", "state.file=" + folder.resolve("state.json")));
        lines.addAll(settings);
        return start(Files.write(folder.resolve("monitor.properties"), lines), environment);
    }

    /** Throws an {@link IOException} for an error status. */
    public static String page(URI monitor, String path) throws IOException {
        try (InputStream page = monitor.resolve(path).toURL().openStream()) {
            return new String(page.readAllBytes(), UTF_8);
        }
    }

    public static JsonNode json(URI monitor, String path) throws IOException {
        return JSON.readTree(page(monitor, path));
    }

    public static JsonNode detail(URI monitor) throws IOException {
        return json(monitor, "api/detail");
    }

    /** A database as the monitor's readers take it, with a login that needs no password. */
    public static DatabaseTarget target(
            String name, String url, String user, List<ExpectedSlot> slots, List<String> standbyUrls) {
        return new DatabaseTarget(
                name, url, user, "", slots, Optional.empty(), OptionalLong.empty(), Optional.empty(), standbyUrls);
    }

    public static ExpectedSlot shippedSlot(String database, boolean failover) {
        return new ExpectedSlot(
                database, "outbox", "outbox", "public.outbox", Optional.empty(), failover, Optional.empty(), Set.of());
    }
}
