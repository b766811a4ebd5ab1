package io.outboxcdc.it;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The only pipeline of its database and Connect cluster is {@code billing}, with strict order. Nothing is named {@code outbox}. */
abstract class BillingPipeline extends OperatedPipeline {
    static final String TOPIC = "billing.event.invoice";

    @TempDir
    static Path folder;

    @BeforeAll
    static void deployBilling() throws Exception {

        outbox.execute(
                "SELECT pg_drop_replication_slot('outbox'); DROP SCHEMA public CASCADE; CREATE SCHEMA public; DROP PUBLICATION outbox");
        run(0, "init " + folder + " --name=billing --strict-order");
        run(0, "schema apply " + folder);
        for (String role : List.of("billing_outbox_cdc", "billing_outbox_monitor")) {
            outbox.execute(
                    "ALTER ROLE " + role + " PASSWORD '" + pipeline.stack().cdcPassword() + "'");
        }
        outbox.dropAllChecks();
        Path file = folder.resolve("connector.json");
        Files.writeString(file, Files.readString(file).replace("OUTBOX_BILLING_", "OUTBOX_"));
        assertThat(json(0, "deploy " + file).path("status").asText()).isEqualTo("deployed");
    }

    static UUID invoice(String key) throws SQLException {
        return outbox.insert(OutboxRow.of("invoice").key(key).payload("{\"card\": \"top-secret\"}"));
    }

    /** Writes an invalid event and two that wait for it, and returns all three. */
    static List<UUID> hold(String key) throws SQLException {
        List<UUID> ids = List.of(
                outbox.insert(OutboxRow.of("invoice")
                        .key(key)
                        .payload("{\"card\": \"top-secret\"}")
                        .headers("[1]")),
                invoice(key),
                invoice(key));
        await().atMost(SOON)
                .until(() -> outbox.text("SELECT count(*) FROM outbox_waiting WHERE event_id = '" + ids.get(2) + "'")
                        .equals("1"));
        topics.await("billing.dead-letter", ids.get(0), SOON);
        return ids;
    }

    /** Delivers an event that group {@code mail} has passed, {@code ledger} has not reached, and {@code shipping} has parked. */
    static UUID consumed() throws Exception {
        UUID id = invoice("consumed");
        ConsumerRecord<byte[], byte[]> record = topics.await(TOPIC, id, SOON);
        try (Admin admin = TestStacks.admin(pipeline.stack().bootstrapServers())) {
            for (String group : List.of("mail", "ledger", "shipping")) {
                OffsetAndMetadata next = new OffsetAndMetadata(record.offset() + (group.equals("ledger") ? 0 : 1));
                admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition(TOPIC, record.partition()), next))
                        .all()
                        .get();
            }
        }
        outbox.execute("""
                INSERT INTO inbox_message (consumer, message_id, lane, topic, record_partition, record_offset, record_time, header_names, header_values, state)
                VALUES ('shipping', '%s', gen_random_uuid(), '%s', 0, 0, now(), '{}', '{}', 'parked')""".formatted(id, TOPIC));
        return id;
    }
}
