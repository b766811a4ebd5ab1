package io.outboxcdc.it.faults;

import io.outboxcdc.demo.run.EventReader;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import static io.outboxcdc.it.faults.OffsetCollection.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Restarts a task from every {@link OffsetKind} on every {@link ServerState}. Each ends in full delivery or a failed task, never
 * in a gap. {@code -Doutbox.faults.seed} varies the writes, and {@code -Doutbox.faults.states} selects states by a pattern.
 */
@Tag("faults")
class ContinuityMatrixIT {

    private static final String STATES = System.getProperty("outbox.faults.states", ".*");
    private static final Map<String, String> SETTINGS = Map.of("max_wal_senders", "30", "max_replication_slots", "20");

    private final Random random = new Random(Long.getLong("outbox.faults.seed", 7));
    private final Map<String, List<UUID>> arrived = new ConcurrentHashMap<>();
    private final Map<OffsetKind, List<UUID>> deliveredEarlier = new EnumMap<>(OffsetKind.class);
    private final List<UUID> onOlderDisk = new ArrayList<>();
    private final List<UUID> onCurrentDisk = new ArrayList<>();
    private final SoftAssertions softly = new SoftAssertions();

    @TempDir
    private Path folder;

    @Test
    void exactlyOnceNeverLeavesAGap() throws Exception {
        run(Profile.EXACTLY_ONCE, STATES);
    }

    @Test
    void atLeastOnceNeverLeavesAGap() throws Exception {
        run(Profile.AT_LEAST_ONCE, STATES);
    }

    @Test
    @Tag("ci")
    void neitherAFailoverNorAnAdvancedSlotLeavesAGap() throws Exception {
        run(Profile.EXACTLY_ONCE, "FAILED_OVER|ADVANCED");
    }

    private void run(Profile profile, String states) throws Exception {
        try (TestServer older = start("older");
                ServiceAddress address = ServiceAddress.leadingTo(older.port());
                FaultStack stack = FaultStack.startOn(address.postgres(), profile);
                EventReader reader = EventReader.start(
                        stack.stack().bootstrapServers(), event -> event.id().ifPresent(topic(event.topic())::add))) {
            OffsetCollection offsets = new OffsetCollection(stack, profile);
            offsets.collectBeforeEvents();
            write(older, onOlderDisk);
            older.close();
            onCurrentDisk.addAll(onOlderDisk);
            try (TestServer current = startCopy("older", "current", false)) {
                address.leadTo(current.port());
                // Puts the offsets far past what the older disk has.
                current.run("SELECT pg_switch_wal()");
                write(current, onCurrentDisk);
                offsets.collectAfterEvents(writeAroundALargeRow(stack));
            }
            assertThat(reader.awaitCaughtUp(SOON)).isTrue();
            for (OffsetKind kind : OffsetKind.values()) {
                deliveredEarlier.put(kind, List.copyOf(topic(kind.topic())));
            }
            for (ServerState state : ServerState.values()) {
                if (state.name().matches(states)) {
                    try (TestServer server = startCopy(
                            state.disk.isOlder() ? "older" : "current", state.name(), state.disk.isPromoted())) {
                        address.leadTo(server.port());
                        restartOn(server, state, offsets, reader, profile);
                    }
                }
            }
        }
        softly.assertAll();
    }

    private void restartOn(
            TestServer server, ServerState state, OffsetCollection offsets, EventReader reader, Profile profile)
            throws Exception {
        List<UUID> committed = new ArrayList<>(state.disk.isOlder() ? onOlderDisk : onCurrentDisk);
        write(server, committed);
        state.changeSlots(server);
        for (int round = 0; round < 2; round++) {
            if (state != ServerState.RESTORED_AND_STILL_BEFORE_THE_OFFSET) {
                server.run("SELECT pg_switch_wal()");
            }
            write(server, committed);
        }
        arrived.clear();
        for (OffsetKind kind : OffsetKind.values()) {
            offsets.resume(kind, !state.deletesOffsets());
        }
        Map<OffsetKind, String> failures = new EnumMap<>(OffsetKind.class);
        for (OffsetKind kind : OffsetKind.values()) {
            await(state + ", " + kind)
                    .atMost(SOON)
                    .until(() -> topic(kind.topic()).contains(committed.get(committed.size() - 1))
                            || !offsets.failure(kind).isEmpty());
            failures.put(kind, offsets.failure(kind).lines().findFirst().orElse(""));
        }
        failures.keySet().forEach(offsets::stop);
        assertThat(reader.awaitCaughtUp(SOON)).isTrue();
        for (OffsetKind kind : OffsetKind.values()) {
            String name = state + ", " + kind;
            System.out.println(name + ": " + topic(kind.topic()).size() + " events. " + failures.get(kind));
            // Debezium's class leaves no record in the database, so without its offset the slot's position is
            // unexplained.
            String code = (state == ServerState.OFFSET_DELETED && kind == OffsetKind.OF_DEBEZIUMS_CLASS)
                    ? "OFFSET_GAP"
                    : state.failure;
            softly.assertThat(server.one(
                            "SELECT owes_events FROM outbox_slot WHERE slot_name = '" + kind.connector() + "'"))
                    .as(name + ": retention is suspended")
                    .isEqualTo(code.isEmpty() ? "f" : "t");
            if (code.isEmpty()) {
                assertDelivered(state, kind, committed, profile);
            } else {
                softly.assertThat(failures.get(kind))
                        .as(name)
                        .contains(code + ":", "slot recover --connector " + kind.connector());
                softly.assertThat(topic(kind.topic())).as(name).isEmpty();
            }
        }
    }

    private void assertDelivered(ServerState state, OffsetKind kind, List<UUID> committed, Profile profile) {
        List<UUID> all = Stream.concat(deliveredEarlier.get(kind).stream(), topic(kind.topic()).stream())
                .filter(committed::contains)
                .toList();
        boolean snapshot =
                kind == OffsetKind.DURING_SNAPSHOT || (kind == OffsetKind.AFTER_SNAPSHOT && state.deletesOffsets());
        boolean startsAtSlot = state.deletesOffsets()
                || state.disk == ServerState.Disk.OLDER
                || (state.disk.isOlder() && kind == OffsetKind.OF_DEBEZIUMS_CLASS);
        if (snapshot) {
            softly.assertThat(all).as(state + ", " + kind).containsAll(committed);
            softly.assertThat(topic(kind.topic())).as(state + ", " + kind).doesNotHaveDuplicates();
        } else {
            softly.assertThat(
                            (startsAtSlot || profile == Profile.AT_LEAST_ONCE)
                                    ? all.stream().distinct().toList()
                                    : all)
                    .as(state + ", " + kind)
                    .isEqualTo(committed);
        }
    }

    /** The last row is deleted at once, so that only the slot can deliver it. */
    private void write(TestServer server, List<UUID> committed) throws SQLException {
        try (Connection connection = server.connect()) {
            for (int left = 2 + random.nextInt(3); left > 0; left--) {
                committed.addAll(FaultStack.insert(connection, "order", "one", 1 + random.nextInt(3)));
            }
        }
        server.run("DELETE FROM outbox WHERE id = '" + committed.get(committed.size() - 1) + "'");
    }

    private long writeAroundALargeRow(FaultStack stack) throws SQLException {
        UUID large = UUID.randomUUID();
        try (Connection connection = stack.open();
                Statement statement = connection.createStatement()) {
            onCurrentDisk.addAll(FaultStack.insert(connection, "order", "one", 2 + random.nextInt(3)));
            statement.execute("INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload) VALUES ('"
                    + large + "', 'order', 'one', 'Changed', to_jsonb(repeat('x', 30000)))");
            onCurrentDisk.add(large);
            onCurrentDisk.addAll(FaultStack.insert(connection, "order", "one", 2));
            connection.commit();
        }
        return Long.parseLong(stack.text("SELECT xmin FROM outbox WHERE id = '" + large + "'"));
    }

    private List<UUID> topic(String name) {
        return arrived.computeIfAbsent(name, _ -> new CopyOnWriteArrayList<>());
    }

    private TestServer startCopy(String from, String to, boolean promoted) throws Exception {
        Shell.run("cp -a '" + folder.resolve(from) + "' '" + folder.resolve(to) + "'", Map.of());
        if (!promoted) {
            return start(to);
        }
        BaseBackup.makeStandby(folder.resolve(to), "");
        TestServer server = start(to);
        server.run("SELECT pg_promote()");
        return server;
    }

    private TestServer start(String name) throws IOException {
        return TestServer.start(PostgresVersion.PG18, folder.resolve(name), SETTINGS, Map.of());
    }
}
