package io.outboxcdc.it.faults;

import io.outboxcdc.cli.Outboxctl;
import io.outboxcdc.stack.ConnectorStatus;
import io.outboxcdc.stack.LocalStack;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

import static io.outboxcdc.it.faults.OffsetCollection.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A connector whose Kafka is about to be harmed, and the events that it must deliver, by aggregate. */
record KafkaIncident(LocalStack stack, Profile profile, String connector, Map<String, List<UUID>> committed) {

    static final String TOPIC = "outbox.event.order";

    static KafkaIncident on(FaultStack stack, Profile profile) {
        return new KafkaIncident(stack.stack(), profile, "outbox", new HashMap<>());
    }

    /** Deploys the same pipeline elsewhere, or under another name. */
    KafkaIncident deployedTo(LocalStack other, String name) {
        other.connect().put(name, profile.configuration(Map.of()));
        return new KafkaIncident(other, profile, name, committed);
    }

    /** One transaction with five events for each aggregate. */
    void write(int aggregates) throws SQLException {
        try (Connection connection = stack.postgres().connect()) {
            connection.setAutoCommit(false);
            for (int n = 0; n < aggregates; n++) {
                committed
                        .computeIfAbsent("o" + n, unused -> new ArrayList<>())
                        .addAll(FaultStack.insert(connection, "order", "o" + n, 5));
            }
            connection.commit();
        }
    }

    void deliver(int aggregates) throws SQLException {
        write(aggregates);
        assertDelivered();
    }

    /** Kafka has every event once and in order, and retention is not suspended. */
    void assertDelivered() throws SQLException {
        String position = query("SELECT pg_current_wal_insert_lsn()");
        await().atMost(SOON)
                .failFast(() -> assertThat(query("SELECT owes_events FROM outbox_slot"))
                        .as(this::failure)
                        .isEqualTo("f"))
                .until(() -> query("SELECT confirmed_flush_lsn >= '" + position + "' FROM pg_replication_slots")
                        .equals("t"));
        await().untilAsserted(() -> assertThat(inKafka()).isEqualTo(committed));
    }

    void awaitSuspendedRetention() {
        await("retention is suspended")
                .atMost(SOON)
                .until(() ->
                        query("SELECT outbox_slots_behind(NULL) IS NOT NULL").equals("t"));
    }

    /** The task fails, {@code status} says so, and the command in the message repairs it. */
    void assertGapAndRecover() throws SQLException {
        awaitSuspendedRetention();
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(failure()).contains("OFFSET_GAP:", "slot recover --connector " + connector));
        System.out.println(failure().lines().findFirst().orElse(""));
        StringWriter output = new StringWriter();
        assertThat(outboxctl(output, "status", "--connector", connector))
                .as(output::toString)
                .isNotZero();
        assertThat(output.toString()).contains("OFFSET_GAP");
        assertThat(outboxctl(output, "slot", "recover", "--connector", connector, "--yes"))
                .as(output::toString)
                .isZero();
        deliver(1);
    }

    Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", stack.bootstrapServers()));
    }

    void deleteTopics(String... names) throws Exception {
        try (Admin admin = admin()) {
            admin.deleteTopics(Set.of(names)).all().get();
            await().until(() -> admin.listTopics().names().get().stream().noneMatch(Set.of(names)::contains));
        }
    }

    String query(String sql) throws SQLException {
        try (Connection connection = stack.postgres().connect();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return row.getString(1);
        }
    }

    Map<String, List<UUID>> inKafka() {
        Map<String, List<UUID>> found = new HashMap<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        stack.bootstrapServers(),
                        "isolation.level",
                        "read_committed",
                        "fetch.max.wait.ms",
                        20),
                new StringDeserializer(),
                new StringDeserializer())) {
            List<TopicPartition> partitions = consumer.listTopics().getOrDefault(TOPIC, List.of()).stream()
                    .map(each -> new TopicPartition(TOPIC, each.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                consumer.poll(Duration.ofMillis(50))
                        .forEach(record -> found.computeIfAbsent(record.key(), unused -> new ArrayList<>())
                                .add(UUID.fromString(new String(
                                        record.headers().lastHeader("id").value(), UTF_8))));
            }
        }
        return found;
    }

    String failure() {
        return stack.connect().status(connector).stream()
                .flatMap(status -> status.tasks().stream())
                .map(ConnectorStatus.Task::trace)
                .collect(Collectors.joining());
    }

    int outboxctl(StringWriter output, String... arguments) {
        PrintWriter printer = new PrintWriter(output, true);
        return Outboxctl.run(
                Map.of(
                        "JDBC_URL",
                        stack.postgres().jdbcUrl(),
                        "CONNECT_URL",
                        stack.connectUrl().toString(),
                        "KAFKA_BOOTSTRAP_SERVERS",
                        stack.bootstrapServers()),
                printer,
                printer,
                arguments);
    }
}
