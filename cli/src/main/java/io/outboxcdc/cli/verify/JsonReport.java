package io.outboxcdc.cli.verify;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.delivery.ledger.Finding;
import io.outboxcdc.delivery.ledger.Finding.Kind;
import io.outboxcdc.delivery.verify.FindingSink;
import io.outboxcdc.delivery.verify.VerifyOptions;
import io.outboxcdc.delivery.verify.VerifyResult;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The JSON report, with all findings. They are buffered in an unnamed temporary file, because the counts come first and there
 * can be as many findings as rows. Throws {@link UncheckedIOException} if a file cannot be written.
 */
public final class JsonReport implements FindingSink, AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper()
            .disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET)
            .disable(SerializationFeature.FLUSH_AFTER_WRITE_VALUE);

    private final FileChannel waiting;
    private final Map<String, Place> abandoned = new LinkedHashMap<>();
    private JsonGenerator findings;

    /** Buffers the findings in this folder. */
    public JsonReport(Path folder) {
        try {
            waiting = FileChannel.open(
                    folder.resolve("outbox-findings-" + UUID.randomUUID()),
                    StandardOpenOption.CREATE_NEW,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
            findings = begin();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write temporary files in " + folder + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void restart() {
        try {
            findings.close();
            waiting.truncate(0);
            findings = begin();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    @Override
    public void take(Finding finding, String id, Optional<Place> place) {
        ObjectNode json =
                JSON.createObjectNode().put("kind", name(finding.kind())).put("id", id);
        if (finding.times() > 1) {
            json.put("times", finding.times());
        }
        place.ifPresent(at -> addPlace(json, at));
        try {
            findings.writeTree(json);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    @Override
    public void abandoned(String id, Place place) {
        abandoned.put(id, place);
    }

    /** Writes the object; leaves the writer open. */
    public void write(Writer out, VerifyOptions options, VerifyResult result, boolean atLeastOnce) {
        try {
            findings.close();
            JsonGenerator json = JSON.createGenerator(out);
            json.writeStartObject();
            for (Map.Entry<String, JsonNode> member :
                    summary(options, result, atLeastOnce).properties()) {
                json.writeObjectField(member.getKey(), member.getValue());
            }
            json.writeFieldName("findings");
            json.writeRawValue("");
            json.flush();
            waiting.position(0);
            Channels.newReader(waiting, StandardCharsets.UTF_8).transferTo(out);
            json.writeEndObject();
            json.writeRaw('\n');
            json.close();
            out.flush();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    @Override
    public void close() {
        try {
            waiting.close();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private ObjectNode summary(VerifyOptions options, VerifyResult result, boolean atLeastOnce) {
        List<String> named = options.tables().named();
        ObjectNode json = JSON.createObjectNode()
                .put("verdict", result.verdict(atLeastOnce).text())
                .put("table", String.join(",", named.isEmpty() ? result.tables() : named))
                .putPOJO("tables", result.tables())
                .putPOJO("slots", options.slots())
                .put("slot_state", name(result.slots()))
                .put("since", options.since().map(Object::toString).orElse(null))
                .put("until", options.until().map(Object::toString).orElse(null))
                .put("read_since", options.readSince().map(Object::toString).orElse(null))
                .putPOJO("aggregate_types", options.aggregateTypes())
                .putPOJO("topics", new TreeSet<>(result.topics()))
                .put("isolation", options.readUncommitted() ? "read_uncommitted" : "read_committed")
                .put("order_by", result.order().text());
        addCounts(json.putObject("counts"), result);
        ArrayNode events = json.putPOJO("notes", result.notes()).putArray("abandoned");
        abandoned.forEach((id, place) -> addPlace(events.addObject().put("id", id), place));
        return json;
    }

    private static void addPlace(ObjectNode json, Place place) {
        json.put("topic", place.topic()).put("partition", place.partition()).put("offset", place.offset());
    }

    private static void addCounts(ObjectNode counts, VerifyResult result) {
        counts.put("rows", result.tally().committed()).put("records", result.records());
        for (Kind kind : Kind.values()) {
            counts.put(name(kind), result.tally().count(kind));
        }
        counts.put("held", result.held())
                .put("sent_again", result.tally().sentAgain())
                .put("order_not_judged", result.tally().withoutSequence())
                .put("order_tied", result.tally().tied())
                .put("aggregates_in_several_partitions", result.tally().spreadAggregates())
                .put("records_without_id", result.recordsWithoutId());
    }

    private static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private JsonGenerator begin() throws IOException {
        waiting.position(0);
        JsonGenerator json = JSON.createGenerator(Channels.newOutputStream(waiting));
        json.writeStartArray();
        return json;
    }

    private static UncheckedIOException failure(IOException e) {
        return new UncheckedIOException("The JSON report cannot be written: " + e.getMessage(), e);
    }
}
