package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.stack.LocalStack;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
                        .computeIfAbsent("o" + n, _ -> new ArrayList<>())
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
        assertGap();
        followTheMessage();
    }

    /** A connector that is not the slot's recorded reader may be a renamed copy, so its failure leaves retention alone. */
    void assertGapOfNewReaderAndRecover() throws SQLException {
        assertGap();
        assertThat(query("SELECT outbox_slots_behind(NULL) IS NULL")).isEqualTo("t");
        followTheMessage();
    }

    private void followTheMessage() throws SQLException {
        CommandResult status = outboxctl("status", "--connector", connector);
        assertThat(status.exitCode()).as(status::text).isNotZero();
        assertThat(status.text()).contains("OFFSET_GAP");
        recover().expect(0);
        deliver(1);
    }

    /** A task of another Kafka cluster may be a stray copy, so nothing changes until the operator records the move. */
    void assertGapAndRecordMove() throws SQLException {
        assertGap();
        assertThat(query("SELECT outbox_slots_behind(NULL) IS NULL")).isEqualTo("t");
        CommandResult refusal = recover();
        assertThat(refusal.exitCode()).as(refusal::text).isNotZero();
        Matcher statement = Pattern.compile("UPDATE [^;]*moved_to[^;]*;").matcher(refusal.text());
        assertThat(statement.find()).as(refusal::text).isTrue();
        new OutboxTable(stack.postgres()).execute(statement.group());
        recover().expect(0);
        deliver(1);
    }

    private void assertGap() {
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(failure()).contains("OFFSET_GAP:", "slot recover --connector " + connector));
        System.out.println(failure().lines().findFirst().orElse(""));
    }

    private CommandResult recover() {
        return outboxctl("slot", "recover", "--connector", connector, "--yes");
    }

    Admin admin() {
        return TestKafka.of(stack).admin();
    }

    void deleteTopics(String... names) throws Exception {
        try (Admin admin = admin()) {
            admin.deleteTopics(Set.of(names)).all().get();
            await().until(() -> admin.listTopics().names().get().stream().noneMatch(Set.of(names)::contains));
        }
    }

    String query(String sql) throws SQLException {
        return new OutboxTable(stack.postgres()).text(sql);
    }

    Map<String, List<UUID>> inKafka() {
        Map<String, List<UUID>> found = new HashMap<>();
        try (Topics topics = new Topics(stack.bootstrapServers())) {
            for (ConsumerRecord<byte[], byte[]> record : topics.records(TOPIC)) {
                found.computeIfAbsent(new String(record.key(), UTF_8), _ -> new ArrayList<>())
                        .add(UUID.fromString(Topics.header(record, "id")));
            }
        }
        return found;
    }

    String failure() {
        return stack.connect().status(connector).stream()
                .flatMap(status -> status.tasks().stream())
                .map(ReportedState.Task::trace)
                .collect(Collectors.joining());
    }

    CommandResult outboxctl(String... arguments) {
        return Outboxctl.run(TestStacks.environment(stack), arguments);
    }
}
