package io.outboxcdc.it;

import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.ConnectRest;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static org.awaitility.Awaitility.await;

/** Returns a used stack to the state of a new one with the SQL applied, without restarting its processes. */
final class StackReset {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String WORKER_TOPICS = "outbox-connect-";

    /** Each query returns the statements to run. Objects made by initdb have an OID below 16384. */
    private static final List<String> CLEAN_UP = List.of(
            "SELECT format('DROP DATABASE %I WITH (FORCE)', datname) FROM pg_database WHERE NOT datistemplate",
            "SELECT format('DROP OWNED BY %1$I; DROP ROLE %1$I', rolname) FROM pg_roles WHERE oid >= 16384");

    private StackReset() {}

    static void removeConnectors(ConnectRest connect) {
        for (String name : connect.connectors()) {
            // Stopping waits for the tasks; deleting does not, and a task could still write an offset.
            connect.stop(name);
            connect.delete(name);
        }
    }

    static void apply(LocalStack stack) throws Exception {
        recreateDatabase(stack.postgres());
        removeOffsets(stack.bootstrapServers());
        removeTopics(stack.bootstrapServers());
        try (Connection connection = stack.postgres().connect();
                Statement statement = connection.createStatement()) {
            SqlScripts.inFolder(TestHome.path().resolve("sql")).applyTo(connection);
            statement.execute("ALTER ROLE %s PASSWORD '%s'".formatted(LocalStack.CDC_USER, stack.cdcPassword()));
        }
    }

    /** Through tombstones, since the REST API cannot reach the offsets of a deleted connector. */
    private static void removeOffsets(String bootstrapServers) throws Exception {
        Map<String, Object> client = Map.of("bootstrap.servers", bootstrapServers, "fetch.max.wait.ms", 10);
        TopicPartition offsets = new TopicPartition(WORKER_TOPICS + "offsets", 0);
        try (KafkaConsumer<String, String> consumer =
                        new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer());
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            consumer.assign(List.of(offsets));
            consumer.seekToBeginning(List.of(offsets));
            long end = consumer.endOffsets(List.of(offsets)).get(offsets);
            Set<String> keys = new HashSet<>();
            while (consumer.position(offsets) < end) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> keys.add(record.key()));
            }
            for (String key : keys) {
                producer.send(new ProducerRecord<>(offsets.topic(), key, null)).get();
            }
        }
    }

    private static void removeTopics(String bootstrapServers) throws Exception {
        try (Admin admin = TestStacks.admin(bootstrapServers)) {
            List<String> topics = admin.listTopics().names().get().stream()
                    .filter(topic -> !topic.startsWith(WORKER_TOPICS))
                    .toList();
            admin.deleteTopics(topics).all().get();
            await().atMost(TIMEOUT)
                    .until(() -> Collections.disjoint(admin.listTopics().names().get(), topics));
        }
    }

    private static void recreateDatabase(PostgresAddress database) throws SQLException {
        PostgresAddress template = new PostgresAddress(
                database.host(), database.port(), "template1", database.user(), database.password());
        try (Connection connection = template.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("ALTER SYSTEM RESET ALL");
            statement.execute("SELECT pg_reload_conf()");
            statement.execute("ALTER ROLE CURRENT_USER RESET ALL");
            statement.execute("SELECT pg_terminate_backend(active_pid, 10000) FROM pg_replication_slots WHERE active");
            statement.execute("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
            for (String query : CLEAN_UP) {
                for (String sql : rows(statement, query)) {
                    statement.execute(sql);
                }
            }
            statement.execute("CREATE DATABASE " + database.database() + " TEMPLATE template0 STRATEGY file_copy");
        }
    }

    private static List<String> rows(Statement statement, String query) throws SQLException {
        List<String> values = new ArrayList<>();
        try (ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }
}
