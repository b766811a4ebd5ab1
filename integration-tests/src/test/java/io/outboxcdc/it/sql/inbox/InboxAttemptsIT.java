package io.outboxcdc.it.sql.inbox;

import io.outboxcdc.client.inbox.Inbox;
import io.outboxcdc.client.inbox.InboxReceiver;
import io.outboxcdc.client.inbox.MessageHandler;
import io.outboxcdc.client.inbox.ParkMessageException;
import io.outboxcdc.client.inbox.RetryPolicy;
import io.outboxcdc.client.inbox.WaitingMessages;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicBoolean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Which failures count as an attempt of an {@link InboxReceiver}. */
class InboxAttemptsIT extends EachPostgresVersion {

    private static final String STORED = "SELECT state || ' ' || attempts FROM inbox_message";

    private final ConsumerRecord<byte[], byte[]> record =
            new ConsumerRecord<>("orders", 0, 0, new byte[1], new byte[1]);
    private final PGSimpleDataSource source = new PGSimpleDataSource();

    @BeforeEach
    void install() throws SQLException {
        database.apply();
        database.run("CREATE ROLE billing LOGIN IN ROLE inbox_consumer");
        source.setUrl(database.url("billing"));
    }

    @Test
    void anOutageDuringTheHandlerIsNotAnAttempt() throws SQLException {
        AtomicBoolean first = new AtomicBoolean(true);
        InboxReceiver receiver = receiver((connection, message) -> {
            if (first.getAndSet(false)) {
                database.run("ALTER ROLE billing NOLOGIN");
                disconnect(connection);
            }
        });

        assertThatThrownBy(() -> receiver.receive(record)).isInstanceOf(SQLException.class);
        database.run("ALTER ROLE billing LOGIN");
        receiver.receive(record);

        assertThat(receiver.counts().handled()).isOne();
        assertThat(receiver.counts().failures()).isZero();
    }

    @Test
    void aMessageThatAlwaysLosesItsConnectionIsStored() throws SQLException {
        receiver((connection, message) -> disconnect(connection)).receive(record);

        assertThat(database.query(STORED)).containsExactly("waiting 1");
    }

    @Test
    void aHandlerCanParkAMessageOnAnyAttempt() throws SQLException {
        InboxReceiver receiver = receiver((connection, message) -> {
            throw new ParkMessageException("unknown currency");
        });

        receiver.receive(record);
        assertThat(WaitingMessages.of(source, "billing").retryParked()).isOne();
        await().until(receiver::retryDue);

        assertThat(database.query(STORED)).containsExactly("parked 1");
        assertThat(receiver.counts().parked()).isEqualTo(2);
    }

    private InboxReceiver receiver(MessageHandler handler) {
        return InboxReceiver.of(source, Inbox.of("billing"), RetryPolicy.forever(), handler);
    }

    private static void disconnect(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("SELECT pg_terminate_backend(pg_backend_pid())");
        }
    }
}
