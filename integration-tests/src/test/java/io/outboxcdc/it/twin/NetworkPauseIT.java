package io.outboxcdc.it.twin;

import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Releases;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.pipeline.postgres.Sql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.twin.ReadmePipeline.NAME;
import static io.outboxcdc.it.twin.ReadmePipeline.OLDEST_DEBEZIUM;
import static io.outboxcdc.it.twin.ReadmePipeline.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The network may pause or fail inside a message. A driver that times out there can parse the payload as protocol, and skip events. */
@Tag("full")
@RequiresProgram("mvn")
class NetworkPauseIT {

    /** The T that follows it is also the type of a protocol message, so a driver that has lost its place reports no error. */
    private static final String DATE = "2027-01-01";

    @TempDir
    Path home;

    private final List<UUID> written = new ArrayList<>();

    @Test
    void theOldestDebeziumSurvivesAPauseAndADeadConnection() throws Exception {
        assertSurvivesAPauseAndADeadConnection(OLDEST_DEBEZIUM);
    }

    @Test
    void theNewestDebeziumSurvivesAPauseAndADeadConnection() throws Exception {
        assertSurvivesAPauseAndADeadConnection(Releases.CURRENT);
    }

    @ParameterizedTest
    @ValueSource(strings = {OLDEST_DEBEZIUM, Releases.CURRENT})
    void pausesAtSeededBytesAreHarmless(String debezium) throws Exception {
        try (ReadmePipeline pipeline = new ReadmePipeline(home, debezium, false)) {
            // The driver times its reads by this interval, so short pauses are enough.
            pipeline.deploy(Map.of("status.update.interval.ms", "200"));
            Interruptions.Fault pause = Interruptions.pause(Duration.ofMillis(500));

            // Small events put the pauses into headers, and large ones into reads that bypass the driver's buffer.
            assertHarmless(pipeline, Interruptions.seeded(30, 20_000, pause), 0);
            assertHarmless(pipeline, Interruptions.seeded(30, 400_000, pause), 4_000);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {OLDEST_DEBEZIUM, Releases.CURRENT})
    void aDeadConnectionIsReplacedDespiteABlockedConfirmationAndSlowLogins(String debezium) throws Exception {
        try (ReadmePipeline pipeline = new ReadmePipeline(home, debezium, false);
                Connection admin = pipeline.database.connect()) {
            pipeline.deploy(Map.of("lsn.flush.timeout.ms", "2000"));
            dropAfter(pipeline, DATE);
            // The first event arrives, and its confirmation waits for the rest of the second.
            Map<UUID, OutboxRow> rows = new LinkedHashMap<>();
            rows.put(UUID.randomUUID(), OutboxRow.of("order"));
            rows.put(UUID.randomUUID(), OutboxRow.of("order").payload("\"" + DATE + "T12:00:00Z\""));
            pipeline.database.insertAll(rows);
            written.addAll(rows.keySet());
            Path log = pipeline.stack.connectProcess().log();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> Files.readString(log).contains("timeout of 2000 ms"));

            Sql.execute(admin, "ALTER SYSTEM SET pre_auth_delay = 4");
            Sql.execute(admin, "SELECT pg_reload_conf(), pg_terminate_backend(active_pid) FROM pg_replication_slots");

            assertEachArrivesOnce(pipeline);
            pipeline.database.awaitConfirmed(SOON);
            assertThat(Files.readAllLines(log))
                    .noneMatch(line -> line.matches(".* WARN .*(ReceiptWriter|TransactionSampler):.*"));
        }
    }

    private void assertSurvivesAPauseAndADeadConnection(String debezium) throws Exception {
        try (ReadmePipeline pipeline = new ReadmePipeline(home, debezium, false)) {
            pipeline.deploy(Map.of());
            Interruptions.Fault pause = Interruptions.pause(Duration.ofSeconds(5));

            assertHarmless(pipeline, Interruptions.after(DATE, pause), 4_000);
            assertADeadConnectionIsReplaced(pipeline);
            assertHarmless(pipeline, Interruptions.after(DATE, pause), 4_000);
        }
    }

    private void assertHarmless(ReadmePipeline pipeline, Interruptions pauses, int padding) throws Exception {
        int reader = pipeline.readerPort(NAME);
        pipeline.interrupt(NAME, pauses);

        write(pipeline, padding);

        await().atMost(SOON).until(pauses::haveAllBegun);
        assertEachArrivesOnce(pipeline);
        assertThat(pipeline.readerPort(NAME)).as("the replication connection").isEqualTo(reader);
    }

    private static Interruptions dropAfter(ReadmePipeline pipeline, String text) throws SQLException, IOException {
        int reader = pipeline.readerPort(NAME);
        Interruptions drop = Interruptions.after(text, () -> {
            pipeline.stack.proxy().silenceConnectionFrom(reader);
            throw new IOException("The rest of the message is lost.");
        });
        pipeline.interrupt(NAME, drop);
        return drop;
    }

    private void assertADeadConnectionIsReplaced(ReadmePipeline pipeline) throws Exception {
        Interruptions drop = dropAfter(pipeline, DATE);

        write(pipeline, 0);
        await().atMost(SOON).until(drop::haveAllBegun);
        // As wal_sender_timeout would after a minute. The task is not told.
        pipeline.database.execute("SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots");

        assertEachArrivesOnce(pipeline);
    }

    private void write(ReadmePipeline pipeline, int padding) throws SQLException {
        OutboxRow row = OutboxRow.of("order").payload("\"" + DATE + "T12:00:00Z" + "x".repeat(padding) + "\"");
        for (int transaction = 0; transaction < 20; transaction++) {
            Map<UUID, OutboxRow> rows = new LinkedHashMap<>();
            Stream.generate(UUID::randomUUID).limit(6).forEach(id -> rows.put(id, row));
            pipeline.database.insertAll(rows);
            written.addAll(rows.keySet());
        }
    }

    private void assertEachArrivesOnce(ReadmePipeline pipeline) {
        await().atMost(Duration.ofSeconds(90))
                .untilAsserted(() -> assertThat(pipeline.topics.idsOf(TOPIC))
                        .hasSameSizeAs(written)
                        .isEqualTo(written));
    }
}
