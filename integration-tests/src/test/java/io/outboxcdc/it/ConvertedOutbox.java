package io.outboxcdc.it;

import io.outboxcdc.admin.kafka.RecordText;
import io.outboxcdc.stack.ConnectorStatus;
import io.outboxcdc.stack.LocalStack;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.awaitility.Awaitility;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;

/** An outbox with its own connector, converters and topics. Settings are {@code key=value} pairs separated by white space. */
record ConvertedOutbox(LocalStack stack, Topics topics, String name) {

    private static final Duration SOON = Duration.ofSeconds(90);

    ConvertedOutbox start(String payloadType, String settings) throws SQLException {
        ConnectorVariant connector = connector(settings);
        connector.createTable(database(), payloadType);
        database().execute("ALTER TABLE " + name + " ALTER aggregate_id DROP NOT NULL");
        connector.deploy(stack.connect());
        return this;
    }

    ConnectorVariant connector(String settings) {
        ConnectorVariant connector =
                ConnectorVariant.named(name).with(ConnectorVariant.ROUTER + "dead.letter.topic", letters());
        for (String setting : settings.split("\\s+", -1)) {
            String[] pair = setting.split("=", 2);
            connector = setting.isEmpty() ? connector : connector.with(pair[0], pair[1]);
        }
        return connector;
    }

    OutboxTable database() {
        return new OutboxTable(stack.postgres());
    }

    String events() {
        return "outbox.event." + name;
    }

    String letters() {
        return name + ".dead-letter";
    }

    /** An empty key is written as NULL. */
    UUID insert(String key, String payload) throws SQLException {
        UUID id = UUID.randomUUID();
        database().execute(insertSql(id, key, payload));
        return id;
    }

    String insertSql(UUID id, String key, String payload) {
        return "INSERT INTO %s (id, aggregate_type, aggregate_id, event_type, payload) VALUES ('%s', '%s', nullif('%s', ''), 'Placed', '%s');"
                .formatted(name, id, name, key, payload);
    }

    ConsumerRecord<byte[], byte[]> await(String topic, UUID id) {
        return Awaitility.await(topic + " has " + id)
                .atMost(SOON)
                .pollInterval(Duration.ofMillis(300))
                .until(
                        () -> {
                            stack.connect().status(name).ifPresent(ConnectorStatus::throwIfFailed);
                            return topics.records(topic).stream()
                                    .filter(record -> RecordText.header(record.headers(), "id")
                                            .equals(Optional.of(id.toString())))
                                    .findFirst();
                        },
                        Optional::isPresent)
                .orElseThrow();
    }

    String awaitFailure() {
        return Awaitility.await()
                .atMost(SOON)
                .until(() -> stack.connect().status(name).filter(ConnectorStatus::hasFailed), Optional::isPresent)
                .toString();
    }

    /** Deletes the row first, so that only a whole letter can restore it. */
    ConsumerRecord<byte[], byte[]> rebuild(UUID id, String options) throws Exception {
        database().execute("DELETE FROM " + name + " WHERE id = '" + id + "'");
        run("deadletters redrive --yes --rebuild --connector=" + name + " " + id + " " + options);
        return await(events(), id);
    }

    void run(String command) throws Exception {
        Outboxctl.startWith(TestStacks.environment(stack), command.strip().split(" ", -1))
                .expect(0, SOON);
    }

    /** Returns the value of the rebuilt event. */
    byte[] assertRebuildsALetter(String payload) throws Exception {
        UUID bad = insert("", payload);
        byte[] expected = await(events(), insert("good", payload)).value();

        assertThat(RecordText.header(await(letters(), bad).headers(), "outbox.error.reason"))
                .contains("KEY_MISSING");
        assertThat(rebuild(bad, "--set aggregate_id=corrected").value()).isEqualTo(expected);
        assertThat(topics.records(events())).hasSize(2);
        return expected;
    }
}
