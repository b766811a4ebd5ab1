package io.outboxcdc.it.faults;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.delivery.ledger.Aggregate;
import io.outboxcdc.demo.run.EventReader;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.stack.OutboxPipeline;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

import java.io.IOException;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Resumes the connector at each position in a stream of overlapping transactions, including positions that several
 * messages share.
 */
class RestartPositionsIT extends PipelineTrials {

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int STEPS = 30;

    @Test
    void theConnectorResumesExactlyAtEveryPosition() throws Exception {
        restartAtEvery(1);
    }

    @Test
    void fromASampleOfPlacesItDeliversJustWhatFollows() throws Exception {
        restartAtEvery(9);
    }

    @Test
    void aRestartAfterTheFirstHeartbeatKeepsTheBacklog() throws Exception {
        stop();
        connect().deleteOffsets(OutboxPipeline.CONNECTOR);
        stack.execute("SELECT pg_drop_replication_slot('outbox')");
        stack.execute("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput', failover => true)");
        stack.execute("UPDATE outbox_slot SET registered_at = now(), registered_lsn = pg_current_wal_lsn()");
        // The WAL sender withholds the first event until this slot moves, as it does while it decodes other tables'
        // WAL.
        stack.execute("SELECT pg_create_physical_replication_slot('standby', true)");
        stack.execute("ALTER SYSTEM SET synchronized_standby_slots = 'standby'");
        stack.execute("SELECT pg_reload_conf()");
        try (Trial trial = stack.trialWithoutLoad("restart after the first heartbeat")) {
            FaultStack.write(stack.stack().postgres(), trial, 25);
            connect().resume(OutboxPipeline.CONNECTOR);
            await().atMost(SOON)
                    .until(() -> ConnectCalls.offsets(connect(), OutboxPipeline.CONNECTOR)
                            .isPresent());
            trial.hurt(this::stop);
            assertThat(ConnectCalls.offsets(connect(), OutboxPipeline.CONNECTOR).orElseThrow())
                    .doesNotContain("lsn_proc");
            stack.execute("ALTER SYSTEM RESET synchronized_standby_slots");
            stack.execute("SELECT pg_reload_conf()");

            connect().resume(OutboxPipeline.CONNECTOR);

            assertThat(trial.finish()).matches(Outcome::hasEachOnceInOrder);
        }
    }

    @Test
    void transactionsThatAreOpenAtAQuietOffsetAreDelivered() throws Exception {
        connect().resume(OutboxPipeline.CONNECTOR);
        try (Trial trial = stack.trialWithoutLoad("restart at a keepalive");
                Connection open = stack.open()) {
            for (int earlier = 0; earlier < 2; earlier++) {
                List<UUID> ids = FaultStack.insert(open, "order", "open", 3);
                FaultStack.write(stack.stack().postgres(), trial, earlier);
                stack.awaitQuietOffset();
                trial.hurt(this::stop);
                open.commit();
                trial.committed(new Aggregate("order", "open"), ids);
                connect().resume(OutboxPipeline.CONNECTOR);
            }

            assertThat(trial.finish()).matches(Outcome::hasEachOnceInOrder);
        }
    }

    private void restartAtEvery(int stride) throws Exception {
        stop();
        stack.execute(
                "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = 'before'");
        stack.execute("SELECT pg_copy_logical_replication_slot('outbox', 'before')");
        List<StreamPlace> places = write();
        StreamPlace end = places.get(places.size() - 1);
        List<UUID> all = end.delivered();
        assertThatTheConnectorStores(places.get(places.size() - 2));

        SoftAssertions softly = new SoftAssertions();
        List<UUID> arrived = new CopyOnWriteArrayList<>();
        try (EventReader reader = EventReader.start(
                stack.stack().bootstrapServers(), event -> event.id().ifPresent(arrived::add))) {
            assertThat(reader.awaitCaughtUp(SOON)).isTrue();
            for (int index : chosen(places, stride)) {
                StreamPlace place = places.get(index);
                putTo(place);
                arrived.clear();
                connect().resume(OutboxPipeline.CONNECTOR);
                await(place.offset().toString()).atMost(SOON).until(() -> arrived.contains(all.get(all.size() - 1)));
                stop();
                assertThat(reader.awaitCaughtUp(SOON)).isTrue();

                softly.assertThat(List.copyOf(arrived))
                        .as(place.offset().toString())
                        .containsExactlyInAnyOrderElementsOf(
                                all.subList(place.delivered().size(), all.size()));
            }
        }
        softly.assertAll();
    }

    /** Every sample includes the message after a COPY, and its neighbors. */
    private static int[] chosen(List<StreamPlace> places, int stride) {
        int message = IntStream.range(0, places.size())
                .filter(index -> "MESSAGE".equals(places.get(index).offset().get("messageType")))
                .filter(index ->
                        Long.valueOf(3).equals(places.get(index).offset().get("lsn_events_processed")))
                .findFirst()
                .orElseThrow();
        return IntStream.range(0, places.size() - 2)
                .filter(index -> index % stride == stride / 2 || Math.abs(index - message) <= 1)
                .toArray();
    }

    /** The places are worked out, and would prove nothing if a real offset looked otherwise. */
    private void assertThatTheConnectorStores(StreamPlace end) throws IOException {
        JsonNode expected = JSON.readTree(JSON.writeValueAsString(end.offset()));
        // Without heartbeats, the offset stays at the last row instead of following the keepalives.
        stack.put(Map.of("heartbeat.interval.ms", "0"));
        connect().resume(OutboxPipeline.CONNECTOR);
        await().atMost(SOON).untilAsserted(() -> {
            ObjectNode stored = JSON.readTree(ConnectCalls.offsets(connect(), OutboxPipeline.CONNECTOR)
                            .orElse("[{}]"))
                    .get(0)
                    .withObjectProperty("offset");
            stored.remove(List.of(
                    "outbox_system_id",
                    "outbox_timeline",
                    "outbox_slot",
                    "outbox_stream",
                    "outbox_acks",
                    "outbox_keepalives",
                    "outbox_batches",
                    "outbox_passed",
                    "outbox_passed_xmax",
                    "outbox_published_since",
                    "delivery_guard",
                    "exactly_once",
                    "offset_flush_interval_ms"));
            assertThat(stored).isEqualTo(expected);
        });
        stop();
        stack.put(Map.of());
    }

    /** Both the slot and the stored offset; the slot may be behind. */
    private void putTo(StreamPlace place) throws SQLException, IOException {
        stack.execute("SELECT pg_drop_replication_slot('outbox')");
        stack.execute("SELECT pg_copy_logical_replication_slot('before', 'outbox')");
        Map<String, Object> stored = Map.of("partition", Map.of("server", "outbox"), "offset", place.offset());
        ConnectCalls.setOffsets(
                connect(), OutboxPipeline.CONNECTOR, JSON.writeValueAsString(Map.of("offsets", List.of(stored))));
    }

    private List<StreamPlace> write() throws SQLException, IOException {
        try (Connection one = stack.open();
                Connection two = stack.open();
                Connection three = stack.open()) {
            writeARowDirectlyBehindACommit(one, two);
            writeAMessageAndARowAfterACopy(one);
            writeAtRandom(List.of(one, two, three), new Random(7));
            FaultStack.insert(one, "order", "last", 1);
            one.commit();
            return StreamPlace.of(one, "before");
        }
    }

    /** That row has the LSN of the commit; it is neither the first nor the last of its transaction, which begins next. */
    private static void writeARowDirectlyBehindACommit(Connection early, Connection late)
            throws SQLException, IOException {
        FaultStack.insert(late, "order", "late", 2);
        FaultStack.insert(early, "order", "early", 1);
        early.commit();
        FaultStack.insert(late, "order", "late", 1);
        message(late, true);
        copyThreeRows(late);
        late.commit();
    }

    /** The copied rows share one LSN, and the offsets of the message and of the next row inherit their count. */
    private static void writeAMessageAndARowAfterACopy(Connection writer) throws SQLException, IOException {
        copyThreeRows(writer);
        message(writer, true);
        FaultStack.insert(writer, "order", "after", 1);
        writer.commit();
    }

    private static void copyThreeRows(Connection writer) throws SQLException, IOException {
        // With the volatile default of created_at, COPY would write one WAL record per row.
        String rows = "%s,order,late,Changed,{},now\n"
                .repeat(3)
                .formatted(UUID.randomUUID(), UUID.randomUUID(), UUID.randomUUID());
        writer.unwrap(PGConnection.class)
                .getCopyAPI()
                .copyIn(
                        "COPY outbox (id, aggregate_type, aggregate_id, event_type, payload, created_at) FROM STDIN (FORMAT csv)",
                        new StringReader(rows));
    }

    /** Each step inserts a row, commits or sends a heartbeat's message, in one of several transactions that are open. */
    private static void writeAtRandom(List<Connection> writers, Random random) throws SQLException {
        for (int step = 0; step < STEPS; step++) {
            Connection writer = writers.get(random.nextInt(writers.size()));
            switch (random.nextInt(7)) {
                case 0 -> message(writer, false);
                case 1, 2 -> writer.commit();
                default -> FaultStack.insert(writer, "order", "o" + step, 1);
            }
        }
        for (Connection writer : writers) {
            writer.commit();
        }
    }

    private static void message(Connection connection, boolean transactional) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("SELECT pg_logical_emit_message(" + transactional + ", 'heartbeat', '')");
        }
    }

    private void stop() {
        connect().stop(OutboxPipeline.CONNECTOR);
        stack.awaitNoReader();
    }

    private ConnectClient connect() {
        return stack.stack().connect();
    }
}
