package io.outboxcdc.it.inbox;

import com.zaxxer.hikari.HikariDataSource;
import io.outboxcdc.client.inbox.MessageHandler;
import io.outboxcdc.it.sql.fixture.ScriptFolder;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** In a database that is not UTF-8, a character outside its encoding does not stop the inbox. */
@Tag("full")
class DatabaseEncodingIT extends ConsumerFixture {

    @Test
    void anErrorWithACharacterThatTheDatabaseDoesNotHaveStopsItsKeyOnly(@TempDir Path folder) throws Exception {
        try (HikariDataSource pool = western("western", folder);
                Connection western = pool.getConnection()) {
            MessageHandler handler = (connection, message) -> {
                if (message.id().equals("k1/2")) {
                    throw new IllegalStateException("t\u00e4glich 10 \u20ac");
                }
            };
            send(3, 3);
            try (Running consumer = consume(pool, handler)) {
                await().atMost(SOON).until(() -> consumer.counts().failures() > 2);
                awaitNoLag();
                assertThat(consumer.counts().handled()).isEqualTo(2 * 3 + 1);
                assertThat(consumer.counts().databaseTroubles()).isZero();
            }
            try (Statement query = western.createStatement();
                    ResultSet row = query.executeQuery("SELECT last_error FROM inbox_message ORDER BY seq LIMIT 1")) {
                row.next();
                assertThat(row.getString(1)).contains("t\\u00e4glich 10 \\u20ac\n\tat ");
            }
        }
    }

    @Test
    void anIdAndAHeaderWithACharacterThatTheDatabaseDoesNotHaveAreKnownAgain(@TempDir Path folder) throws Exception {
        Queue<String> handled = new ConcurrentLinkedQueue<>();
        MessageHandler handler = (connection, message) -> {
            if (!Thread.currentThread().getName().contains("worker")) {
                throw new IllegalStateException("until it came from the table");
            }
            handled.add(message.valueText().orElseThrow()
                    + message.header("in \u20ac").orElse(""));
        };
        Map<String, String> values = Map.of("10 \u20ac", "sign ", "10 \\u20ac", "escaped ", "10 \u00e9", "accent ");
        for (int time = 0; time < 2; time++) {
            values.forEach((id, value) -> {
                ProducerRecord<byte[], byte[]> record =
                        new ProducerRecord<>(name, id.getBytes(UTF_8), value.getBytes(UTF_8));
                record.headers().add("id", id.getBytes(UTF_8)).add("in \u20ac", "10".getBytes(UTF_8));
                stack.send(record);
            });
        }
        stack.flush();
        try (HikariDataSource pool = western("western_ids", folder);
                Running consumer = consume(pool, handler)) {
            await().atMost(SOON).until(() -> consumer.counts().handled() == 3);
            awaitNoLag();
            assertThat(consumer.counts().repeats()).isEqualTo(3);
            assertThat(consumer.counts().databaseTroubles()).isZero();
        }
        assertThat(handled).containsExactlyInAnyOrder("sign 10", "escaped 10", "accent 10");
    }

    /** A database whose encoding has no euro sign. */
    private static HikariDataSource western(String database, Path folder) throws Exception {
        stack.execute("CREATE DATABASE " + database + " ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0");
        HikariDataSource pool = InboxStack.pool(stack.jdbcUrl().replaceFirst("(//[^/]+/)[^?]+", "$1" + database));
        try (Connection connection = pool.getConnection()) {
            ScriptFolder.only(folder, "70_inbox.sql")
                    .with("outbox.shared_roles", "on")
                    .applyTo(connection);
        }
        return pool;
    }
}
