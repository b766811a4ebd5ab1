package io.outboxcdc.it.stored;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.it.fixture.SqlDatabase;
import io.outboxcdc.sql.internal.task.AcksEntry;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The fixtures that one release has written. The README in {@link #ROOT} describes the files. */
public record StoredRelease(String version) {

    private static final Path ROOT = Path.of("src/test/resources/stored");

    /** Connect reads an offset's numbers as {@code Long}. */
    private static final ObjectMapper JSON = new ObjectMapper().enable(DeserializationFeature.USE_LONG_FOR_INTS);

    /** The releases that have this file or folder, oldest first. */
    public static List<StoredRelease> having(String name) {
        return Stream.of(Objects.requireNonNull(ROOT.toFile().list()))
                .map(StoredRelease::new)
                .filter(release -> release.has(name))
                .sorted(Comparator.comparingInt(StoredRelease::minor))
                .toList();
    }

    public static Map<String, Object> map(JsonNode object) {
        return JSON.convertValue(object, new TypeReference<>() {});
    }

    /** The connector's offset among the entries that Connect has returned, as a task sees it. */
    public static Map<String, Object> offset(JsonNode entries, String topicPrefix) {
        return AcksEntry.resolve(
                entry(entries, "server", topicPrefix), () -> entry(entries, AcksEntry.PARTITION_KEY, topicPrefix));
    }

    private static Map<String, Object> entry(JsonNode entries, String key, String topicPrefix) {
        return entries.valueStream()
                .filter(entry -> entry.path("partition").findPath(key).asText().equals(topicPrefix))
                .map(entry -> map(entry.path("offset")))
                .findFirst()
                .orElseThrow();
    }

    /** The 7 of 0.7.0. */
    public int minor() {
        return Integer.parseInt(version.split("\\.", -1)[1]);
    }

    public Path file(String name) {
        return ROOT.resolve(version).resolve(name);
    }

    public boolean has(String name) {
        return Files.exists(file(name));
    }

    public JsonNode json(String name) throws IOException {
        return JSON.readTree(file(name).toFile());
    }

    public List<StoredRecord> records(String name) throws IOException {
        return JSON.readValue(file(name).toFile(), new TypeReference<>() {});
    }

    /** The ids of those named events that this release's recording has. */
    public List<String> events(String... names) throws IOException {
        JsonNode events = json("events.json");
        return Stream.of(names)
                .filter(events::has)
                .map(name -> events.get(name).asText())
                .toList();
    }

    public String event(String name) throws IOException {
        return json("events.json").required(name).asText();
    }

    /** Restores a dump into an empty database. A dump has no slots, so this also creates those that it has registered. */
    public void restore(String dump, SqlDatabase database) throws IOException, SQLException {
        // The server may have some of the roles already.
        database.execute(script(dump + "/roles.sql")
                .replaceAll("(?m)^CREATE ROLE .*", "DO 'BEGIN $0 EXCEPTION WHEN duplicate_object THEN END';"));
        for (String section : List.of("pre-data.sql.gz", "data.sql", "post-data.sql.gz")) {
            database.execute(script(dump + "/" + section));
        }
        database.execute("SELECT pg_create_logical_replication_slot(slot_name, 'pgoutput') FROM outbox_slot");
    }

    /** Without the commands for psql, which only guard against a hostile server. */
    private String script(String name) throws IOException {
        try (InputStream file = Files.newInputStream(file(name));
                InputStream text = name.endsWith(".gz") ? new GZIPInputStream(file) : file) {
            return new String(text.readAllBytes(), UTF_8).replaceAll("(?m)^\\\\(un)?restrict .*", "");
        }
    }

    @Override
    public String toString() {
        return version;
    }
}
