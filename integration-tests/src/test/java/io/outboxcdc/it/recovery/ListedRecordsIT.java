package io.outboxcdc.it.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.Topics;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** A consumer cannot tell a listed row's record from the one that the stream produces. */
@Tag("ci")
class ListedRecordsIT extends OperatedPipeline {
    private static final String TOPIC = "typed.event.order";
    private static final String SEQUENCE = "ce_sequence";

    private static final List<String> COLUMNS = List.of(
            "boolean DEFAULT true",
            "char(5) DEFAULT 'é'",
            "numeric(8, 3) DEFAULT 1.5",
            "float8 DEFAULT 0.1",
            "timestamptz DEFAULT now()",
            "timestamp(3) DEFAULT now()",
            "date DEFAULT now()",
            "interval DEFAULT '36 hours'",
            "inet DEFAULT '127.0.0.1'",
            "text[] DEFAULT '{a,NULL,\"b c\"}'",
            "mood DEFAULT 'calm'",
            "amount DEFAULT 7",
            "bytea DEFAULT '\\x00ff'",
            "json DEFAULT '{\"a\" :1}'",
            "text");

    @Test
    void keyHeadersAndValueAreThoseOfTheStream() throws Exception {
        try (RepairPipeline own = new RepairPipeline(pipeline.stack(), "typed", Layout.OWN_TABLE, settings())) {
            own.execute("CREATE TYPE mood AS ENUM ('calm'); CREATE DOMAIN amount AS int");
            own.execute(
                    "ALTER TABLE outbox ADD doubled int GENERATED ALWAYS AS (seq * 2) STORED, ADD \"it's 100%\" text");
            for (int i = 0; i < COLUMNS.size(); i++) {
                own.execute("ALTER TABLE outbox ADD c" + i + " " + COLUMNS.get(i));
            }
            write(own, "NULL");
            topics.await(TOPIC, write(own, "{\"text\": \"\\\\ \\\" ü 😀\"}\n"), SOON);
            List<ConsumerRecord<byte[], byte[]>> streamed = topics.records(TOPIC);
            dropSlot("typed", "typed");
            kafka().deleteRecordsBefore(TOPIC, 0, -1);

            JsonNode result = own.run("slot recover --accept-loss --removed-records=replay")
                    .expect(0)
                    .json();
            topics.await(TOPIC, write(own, "later"), SOON);

            List<ConsumerRecord<byte[], byte[]>> later = topics.records(TOPIC);
            assertThat(result.path("method").asText()).isEqualTo("list");
            assertThat(later).hasSize(3);
            assertThat(contents(later.subList(0, 2))).isEqualTo(contents(streamed));
            assertThat(Stream.concat(streamed.stream(), later.stream()).map(record -> Topics.header(record, SEQUENCE)))
                    .isSorted()
                    .doesNotHaveDuplicates();
        }
    }

    private static Map<String, String> settings() {
        return Map.of(
                "extended.headers.enabled",
                "true",
                ConnectorVariant.ROUTER + "cloudevents.headers",
                "true",
                ConnectorVariant.ROUTER + "table.fields.additional.placement",
                IntStream.range(0, COLUMNS.size())
                        .mapToObj(i -> "c" + i + ":header")
                        .collect(Collectors.joining(",")));
    }

    private static UUID write(RepairPipeline own, String payload) throws SQLException {
        UUID id = UUID.randomUUID();
        own.execute("INSERT INTO outbox VALUES (?, 'order', 'a', 'Placed', ?, '{\"tenant\": \"t\"}')", id, payload);
        return id;
    }

    private static List<String> contents(List<ConsumerRecord<byte[], byte[]>> records) {
        return records.stream()
                .flatMap(record -> Stream.concat(
                        Stream.of(new String(record.key(), UTF_8), new String(record.value(), UTF_8)),
                        Stream.of(record.headers().toArray())
                                .map(header -> header.key()
                                        + (header.value() == null ? "" : "=" + new String(header.value(), UTF_8)))))
                .filter(part -> !part.startsWith(SEQUENCE) && !part.startsWith("__debezium.context.runId"))
                .toList();
    }
}
