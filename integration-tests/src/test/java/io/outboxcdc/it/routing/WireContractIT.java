package io.outboxcdc.it.routing;

import io.outboxcdc.it.commands.InitCommandIT;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Topics;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** The records that the manual shows are those that Kafka holds. */
@Tag("ci")
public class WireContractIT extends OperatedPipeline {

    public static final String PAGE = "docs/how-to/write-events.md#record-format";

    @Test
    void theCloudEventAndTheDeadLetterMatchThePage(@TempDir Path folder) throws Exception {
        assertThat(InitCommandIT.init(folder, "--name=outbox", "--format=cloudevents"))
                .isZero();
        InitCommandIT.fitToLocalStack(folder);
        run(0, "deploy " + folder.resolve("connector.json"));
        OutboxRow row =
                OutboxRow.of("invoice").key("42").eventType("InvoiceSent").payload("{\"total\":12.30}");

        String records = text(topics.await("outbox.event.invoice", outbox.insert(row), SOON))
                + text(topics.await(
                        "outbox.dead-letter", outbox.insertUnchecked(row.aggregateType("sales/invoice")), SOON));

        assertThat(masked(records)).as(records).isEqualTo(masked(String.join("", DocumentedBlocks.of(PAGE, "text"))));
    }

    private static String text(ConsumerRecord<byte[], byte[]> record) {
        return "topic    %s\nkey      %s\nheaders  %s\nvalue    %s\n"
                .formatted(
                        record.topic(),
                        new String(record.key(), UTF_8),
                        String.join("\n         ", Topics.headers(record)),
                        new String(record.value(), UTF_8));
    }

    /** Hides ids, times and positions. */
    private static String masked(String text) {
        return text.replaceAll(
                "[-0-9a-f]{36}|\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z|0/[0-9A-F]+|(?<=tx=|database=|ce_sequence=)\\S+", "*");
    }
}
