package io.outboxcdc.cli.tail;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.cli.console.TerminalText;
import io.outboxcdc.cli.report.LiveTable;
import io.outboxcdc.delivery.topic.ArrivedEvent;
import io.outboxcdc.delivery.topic.RecordView;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.OptionalLong;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Prints events as table rows, or as one JSON object per line. */
final class EventPrinter {
    private final ObjectMapper mapper = new ObjectMapper();
    private final Instant begin = Instant.now();
    private final ZoneId zone = ZoneId.systemDefault();
    private final PrintWriter out;
    private final LiveTable table;
    private final boolean json;
    private final boolean payloads;
    private final boolean headers;
    private final boolean history;

    /** With {@code history}, records written before the command started are expected, and are printed without a latency. */
    EventPrinter(PrintWriter out, boolean json, boolean payloads, boolean headers, boolean history) {
        this.out = out;
        this.table = new LiveTable(out, LocalDate.now(zone));
        this.json = json;
        this.payloads = payloads;
        this.headers = headers;
        this.history = history;
    }

    void print(ConsumerRecord<byte[], byte[]> record, ArrivedEvent event) {
        ObjectNode payload = payloads ? payload(record.value()) : mapper.createObjectNode();
        if (json) {
            ObjectNode line = mapper.valueToTree(RecordView.of(record));
            line.put("id", event.idText().orElse(null))
                    .put("key", event.key().orElse(null))
                    .setAll(payload);
            out.println(line);
        } else {
            table.print(LocalDateTime.ofInstant(event.recordTime(), zone), event, latency(event));
            if (headers) {
                RecordView.of(record).headers().forEach((name, value) -> printDetail("header " + name, value));
            }
            payload.properties()
                    .forEach(member ->
                            printDetail(member.getKey(), member.getValue().asText()));
        }
        out.flush();
    }

    private void printDetail(String label, String value) {
        out.println("    " + TerminalText.line(label + ": " + value));
    }

    private ObjectNode payload(byte @Nullable [] value) {
        ObjectNode payload = mapper.createObjectNode();
        if (value == null) {
            return payload.putNull("payload");
        }
        try {
            return payload.put(
                    "payload", UTF_8.newDecoder().decode(ByteBuffer.wrap(value)).toString());
        } catch (CharacterCodingException binary) {
            return payload.put("payload_base64", value);
        }
    }

    /** The delivery latency; empty for a record from before the start, or if clock skew makes it negative. */
    private OptionalLong latency(ArrivedEvent event) {
        long millis = Duration.between(event.recordTime(), Instant.now()).toMillis();
        return millis < 0 || (history && event.recordTime().isBefore(begin))
                ? OptionalLong.empty()
                : OptionalLong.of(millis);
    }
}
