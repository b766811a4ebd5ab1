package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OperatedPipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** A file that reaches Connect without {@code deploy}, and omits the settings whose defaults in Debezium lose events. */
@Tag("full")
class SafeDefaultsIT extends OperatedPipeline {

    private static final Duration FAILURE = Duration.ofSeconds(20);

    @Test
    void aDroppedPublicationIsNotRecreated() throws SQLException {
        ConnectorVariant file = create("dropped");
        outbox.execute("DROP PUBLICATION dropped; ALTER ROLE outbox_cdc SUPERUSER");

        try {
            connect().put("dropped", file.json());
            await().atMost(FAILURE).ignoreExceptions().until(() -> hasFailed("dropped") || hasPublication("dropped"));
        } finally {
            outbox.execute("ALTER ROLE outbox_cdc NOSUPERUSER");
        }

        assertThat(hasPublication("dropped")).isFalse();
    }

    @Test
    void aFileCanStillAskForDebeziumsDefault() throws SQLException {
        ConnectorVariant file = create("recreated").with("publication.autocreate.mode", "all_tables");
        outbox.execute("DROP PUBLICATION recreated; ALTER ROLE outbox_cdc SUPERUSER");

        try {
            connect().put("recreated", file.json());
            await().atMost(FAILURE).until(() -> hasPublication("recreated"));
        } finally {
            connect().delete("recreated");
            outbox.execute("ALTER ROLE outbox_cdc NOSUPERUSER; DROP PUBLICATION IF EXISTS recreated");
        }
    }

    @Test
    @Tag("ci")
    void aMessageOfAnotherRoleDoesNotReachKafka() throws SQLException {
        create("messages").deploy(connect());

        outbox.execute("SELECT pg_logical_emit_message(true, 'stranger', 'text')");

        topics.await("outbox.event.messages", insert("messages", "'{}'"), SOON);
        assertThat(topics.records("messages.message")).isEmpty();
    }

    @Test
    void aValueThatCannotBeConvertedIsNotPublishedAsNull() throws SQLException {
        ConnectorVariant file = omitting("unconvertible");
        file.createTable(outbox, "numeric(10, 2)[]");
        file.deploy(connect());

        insert("unconvertible", "'{NaN}'");

        await().atMost(FAILURE).until(() -> hasFailed("unconvertible"));
        assertThat(topics.records("outbox.event.unconvertible")).isEmpty();
    }

    @ParameterizedTest
    @Tag("ci")
    @CsvSource({
        "errors.tolerance, all",
        "event.processing.failure.handling.mode, skip",
        "skipped.operations, 'u,c'",
        "slot.drop.on.stop, true",
        "lsn.flush.mode, connector_and_driver",
        "offset.mismatch.strategy, trust_slot"
    })
    void connectRefusesASettingThatLosesEventsUnlessTheFileAcceptsIt(String key, String value) {
        ConnectorVariant unsafe = omitting("unsafe").with(key, value);

        assertThatThrownBy(() -> connect().put("unsafe", unsafe.json()))
                .hasMessageContainingAll(key, "accept.unsafe.settings");

        String accepted = unsafe.with("accept.unsafe.settings", key).json();
        assertThat(ConnectCalls.validate(connect(), "unsafe", accepted).problems())
                .isEmpty();
    }

    @Test
    void deployPassesItsAcceptanceOnToTheWorker(@TempDir Path folder) throws Exception {
        String json = create("tolerant")
                .with("name", "tolerant")
                .with("errors.tolerance", "all")
                .json();
        Path file = Files.writeString(folder.resolve("tolerant.json"), json);

        run(0, "deploy --accept=errors.tolerance " + file);

        topics.await("outbox.event.tolerant", insert("tolerant", "'{}'"), SOON);
    }

    private static ConnectorVariant omitting(String name) {
        return ConnectorVariant.named(name)
                .without("publication.autocreate.mode")
                .without("event.converting.failure.handling.mode")
                .without("message.prefix.include.list");
    }

    private static ConnectorVariant create(String name) throws SQLException {
        ConnectorVariant file = omitting(name);
        file.createTable(outbox, "jsonb");
        return file;
    }

    private static UUID insert(String table, String payload) throws SQLException {
        UUID id = UUID.randomUUID();
        outbox.execute(
                "INSERT INTO %1$s (id, aggregate_type, aggregate_id, payload) VALUES ('%2$s', '%1$s', 'one', %3$s)"
                        .formatted(table, id, payload));
        return id;
    }

    private static boolean hasFailed(String connector) {
        return connect().status(connector).toString().contains("FAILED");
    }

    private static boolean hasPublication(String name) throws SQLException {
        return outbox.number("SELECT count(*) FROM pg_publication WHERE pubname = '" + name + "'") == 1;
    }
}
