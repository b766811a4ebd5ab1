package io.outboxcdc.it.sql.monitor;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.read.PostgresReader;
import io.outboxcdc.health.sample.Evaluator;
import io.outboxcdc.health.state.ConnectorView;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.EmbeddedServer;
import io.outboxcdc.it.sql.fixture.LimitAdvice;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.SmallWalVolume;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

/**
 * Fills a small volume through an unread slot under steady load, and checks the forecast and the limit that keeps the
 * database running.
 */
@Tag("full")
class ForecastIT {

    private static final Duration LONG_ENOUGH = Duration.ofMinutes(5);
    private static final long ROUND_MILLIS = 125;

    /** The disk fills in steps: rounds of the load, and WAL segments. */
    private static final double RESOLUTION_SECONDS = 0.25;

    /** A round that begins so much later than it should: the machine had halted, and no forecast knows of that. */
    private static final long HALT_MILLIS = 300;

    /** What the monitor looks back on for a forecast, in this test: twelve samples. */
    private static final long WINDOW_MILLIS = 12 * 600;

    private static final int MOST_TRIALS = 5;
    private static final Set<Long> SECOND_HALF = Set.of(5L, 6L, 7L, 8L, 9L);

    @TempDir
    private Path folder;

    private record Prediction(long atMillis, String state, long heldBytes, double etaSeconds, Set<String> alerts) {}

    @Test
    void fromHalfFullTheForecastIsWithinAFifthAndAnAlertFires() throws Exception {
        Set<Long> judged = new TreeSet<>();
        for (int trial = 0; trial < MOST_TRIALS && !judged.containsAll(SECOND_HALF); trial++) {
            judged.addAll(judge(Files.createDirectory(folder.resolve("trial-" + trial))));
        }

        assertThat(judged)
                .as("tenths of the disk in which a load has kept its pace in one of the trials")
                .containsAll(SECOND_HALF);
    }

    /**
     * Fills a disk and judges all that was foretold from half-full on, but for what the machine's halts have spoiled.
     *
     * @return how full the disk was at what was judged, in tenths
     */
    private static Set<Long> judge(Path folder) throws Exception {
        List<Prediction> predictions = new ArrayList<>();
        try (SmallWalVolume volume = SmallWalVolume.in(folder);
                Load load = new Load()) {
            // With synchronous commits, the round that fills the disk is the one that is refused.
            try (EmbeddedServer server = volume.start(Map.of("wal_level", "logical", "synchronous_commit", "on"))) {
                TestDatabase database = prepare(server);
                try (SlotMonitor monitor = watch(
                        folder, database, volume, "sample.interval=600ms", "alert.OutboxDiskFullInMinutes.for=1s")) {
                    await().atMost(LONG_ENOUGH).until(() -> look(monitor).atMillis() > 0);
                    load.start(database);
                    await().atMost(LONG_ENOUGH)
                            .pollInterval(Duration.ofMillis(200))
                            .until(() -> {
                                predictions.add(look(monitor));
                                return load.isRefused() || volume.used() >= SmallWalVolume.BYTES;
                            });
                }
            }
            long full = load.endOr(predictions.get(predictions.size() - 1).atMillis());
            List<Prediction> judged = predictions.stream()
                    // Once the server is down, the monitor repeats its last forecast under this state.
                    .filter(one -> !one.state().equals("UNKNOWN"))
                    .filter(one -> one.heldBytes() >= SmallWalVolume.BYTES / 2 && one.atMillis() < full)
                    .filter(one -> load.hasKeptItsPace(one.atMillis() - WINDOW_MILLIS, one.atMillis()))
                    .toList();
            assertThat(judged).allSatisfy(one -> {
                double left = (full - one.atMillis()) / 1000.0;
                assertThat(one.etaSeconds()).isCloseTo(left, within(Math.max(left * 0.2, RESOLUTION_SECONDS)));
                assertThat(one.alerts()).contains("OutboxDiskFullInMinutes");
            });
            return judged.stream()
                    .map(one -> one.heldBytes() * 10 / SmallWalVolume.BYTES)
                    .collect(Collectors.toSet());
        }
    }

    @Test
    void withTheLimitThatTheMonitorAdvisesTheSlotIsLostAndTheDatabaseStaysUp() throws Exception {
        Set<String> alerts = new HashSet<>();
        // The server checks what slots hold at its checkpoints; a large max_wal_size alone would fill this disk.
        try (SmallWalVolume volume = SmallWalVolume.in(folder);
                Load load = new Load();
                EmbeddedServer server =
                        volume.start(Map.of("wal_level", "logical", "max_wal_size", "32MB", "min_wal_size", "8MB"))) {
            TestDatabase database = prepare(server);
            load.start(database);
            try (SlotMonitor monitor =
                    watch(folder, database, volume, "sample.interval=200ms", "alert.OutboxSlotLostSoon.for=0s")) {
                database.run(LimitAdvice.of(monitor).toArray(String[]::new));

                String since = database.one("SELECT pg_current_wal_lsn()");
                await().atMost(LONG_ENOUGH).pollInterval(Duration.ofMillis(200)).until(() -> {
                    alerts.addAll(look(monitor).alerts());
                    assertThat(load.isRefused()).isFalse();
                    assertThat(volume.used()).isLessThan(SmallWalVolume.BYTES);
                    return Long.parseLong(database.one("SELECT (pg_current_wal_lsn() - '" + since + "')::bigint"))
                            > SmallWalVolume.BYTES * 5 / 4;
                });
                assertThat(database.one("SELECT wal_status FROM pg_replication_slots"))
                        .isEqualTo("lost");
                assertThat(alerts).contains("OutboxSlotLostSoon", "OutboxSlotLost");
            }
        }
    }

    /** The test sets the clock, so the write rate is 1 MB/s however fast the machine is. */
    @Test
    @Tag("ci")
    void aMinuteIntoAStallTheForecastNamesTheTimeAtWhichTheServerGivesUpTheSlot() throws Exception {
        Map<String, String> limits =
                Map.of("max_slot_wal_keep_size", "128MB", "max_wal_size", "64MB", "min_wal_size", "32MB");
        try (TestServer server = TestServer.start(PostgresVersion.PG18, folder.resolve("data"), limits, Map.of())) {
            server.run("SELECT pg_create_logical_replication_slot('stalled', 'pgoutput')");
            DatabaseTarget target =
                    TestMonitors.target("db", server.address().jdbcUrl(), "postgres", List.of(), List.of());
            Evaluator evaluator = new Evaluator(List.of(target), Thresholds.USUAL, Duration.ofSeconds(5));
            List<Evaluator.Input> slot = List.of(new Evaluator.Input(
                    ExpectedSlot.discovered("db", "stalled"),
                    new ConnectorView.NotWatched(),
                    Optional.empty(),
                    Optional.empty()));
            List<Forecast> forecasts = new ArrayList<>();
            Instant start = Instant.now();
            try (PostgresReader reader = new PostgresReader(target)) {
                while (server.one("SELECT safe_wal_size > 0 FROM pg_replication_slots")
                        .equals("t")) {
                    Reading<ServerFacts> facts = await().atMost(LONG_ENOUGH)
                            .pollDelay(Duration.ZERO)
                            .until(reader::read, read -> read.value().isPresent());
                    forecasts.add(evaluator
                            .evaluate(start.plusSeconds(5L * forecasts.size()), "db", facts, Optional.empty(), slot)
                            .get(0)
                            .measures()
                            .forecast());
                    server.run("SELECT pg_logical_emit_message(true, 'load', repeat('x', 5 << 20))");
                }
            }

            double left = 5.0 * forecasts.size() - 60;
            assertThat(forecasts.get(12).slotLostSeconds().orElseThrow()).isBetween(left * 0.9, left * 1.02);
            server.run("CHECKPOINT");
            assertThat(server.one("SELECT wal_status FROM pg_replication_slots"))
                    .isEqualTo("lost");
        }
    }

    /** An outbox with its slot. */
    private static TestDatabase prepare(EmbeddedServer server) throws SQLException {
        TestDatabase database = TestDatabase.create(server, "shop");
        database.apply();
        database.run("CREATE TABLE noise (filler text)");
        return database;
    }

    private static SlotMonitor watch(Path folder, TestDatabase database, SmallWalVolume volume, String... settings)
            throws Exception {
        List<String> lines = new ArrayList<>(List.of(
                "databases=shop",
                "database.shop.jdbc.url=" + database.url("outbox_monitor").replaceAll("\\?.*", ""),
                "database.shop.slots=outbox",
                volume.setting(),
                "action.restart=on",
                "action.heartbeat=on",
                "action.stop=on"));
        lines.addAll(List.of(settings));
        return TestMonitors.start(folder, Map.of(), lines);
    }

    private static Prediction look(SlotMonitor monitor) throws IOException {
        JsonNode detail = TestMonitors.detail(monitor.url());
        Set<String> alerts = new HashSet<>();
        detail.path("alerts").forEach(alert -> alerts.add(alert.path("name").asText()));
        JsonNode slot = detail.path("slots").path(0);
        return new Prediction(
                detail.path("time").asLong(),
                slot.path("state").asText(),
                slot.path("retained_bytes").asLong(),
                slot.path("eta_seconds").asDouble(Double.POSITIVE_INFINITY),
                alerts);
    }

    /** Somebody who writes beside the outbox, at a steady pace; rounds that were missed are made up for. */
    private static final class Load implements AutoCloseable {

        private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
        private final AtomicInteger rounds = new AtomicInteger();
        private final AtomicLong refusedAt = new AtomicLong();
        private final AtomicLong late = new AtomicLong();
        private final List<Long> halts = new CopyOnWriteArrayList<>();

        void start(TestDatabase database) {
            long begin = System.currentTimeMillis();
            var _ = writer.scheduleAtFixedRate(() -> write(database, begin), 0, ROUND_MILLIS, TimeUnit.MILLISECONDS);
        }

        private void write(TestDatabase database, long begin) {
            long now = System.currentTimeMillis();
            if (!isRefused()) {
                late.set(now - begin - rounds.get() * ROUND_MILLIS);
                if (late.get() > HALT_MILLIS) {
                    halts.add(now);
                }
            }
            try {
                database.run("INSERT INTO noise SELECT repeat(md5(n::text), 30) FROM generate_series(1, 1000) n");
                rounds.incrementAndGet();
            } catch (SQLException e) {
                refusedAt.compareAndSet(0, System.currentTimeMillis());
            }
        }

        boolean isRefused() {
            return refusedAt.get() > 0;
        }

        /** When the disk was full, had the load kept its pace to the last; {@code seenFull} when nobody was refused. */
        long endOr(long seenFull) {
            return (isRefused() ? refusedAt.get() : seenFull) - late.get();
        }

        boolean hasKeptItsPace(long after, long until) {
            return halts.stream().noneMatch(halt -> halt > after && halt <= until);
        }

        @Override
        public void close() {
            writer.shutdownNow();
        }
    }
}
