package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.sql.fixture.LimitAdvice;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.SmallWalVolume;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.monitor.SlotMonitor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Fills the WAL disk under load during a Kafka outage, with and without a WAL limit. No event may be lost. */
@Tag("faults")
class FullDiskIT {

    private static final PostgresVersion VERSION = PostgresVersion.PG18;
    private static final Duration LONG_ENOUGH = Duration.ofMinutes(5);
    private static final int MAX_WAL_MEGABYTES = 32;

    private static final String NOISE = "SELECT pg_logical_emit_message(false, 'noise', repeat('x', 1000000))";

    @TempDir
    private Path folder;

    @SuppressWarnings("NullAway.Init") // before each test
    private SmallWalVolume volume;

    @BeforeEach
    void makeVolume() throws IOException {
        volume = SmallWalVolume.in(folder);
    }

    @AfterEach
    void removeVolume() throws IOException {
        volume.close();
    }

    /** The monitor does all that it may meanwhile. */
    @ParameterizedTest
    @EnumSource(Profile.class)
    void withTheLimitThatTheMonitorAdvisesTheDatabaseStaysUpAndTheEventsAreReplayed(Profile profile) throws Exception {
        try (TestServer server = start();
                FaultStack stack = FaultStack.startOn(server.address(), profile);
                SlotMonitor monitor = watch(stack);
                Trial trial = stack.trial("disk full of WAL, with a limit")) {
            server.run(LimitAdvice.of(monitor).toArray(String[]::new));

            stack.awaitConfirmed();

            trial.fault(() -> {
                stack.broker().kill();
                await().atMost(LONG_ENOUGH).until(() -> {
                    server.run(NOISE);
                    assertThat(volume.used()).isLessThan(SmallWalVolume.BYTES);
                    return server.one("SELECT wal_status FROM pg_replication_slots")
                            .equals("lost");
                });
                stack.broker().start();
                Outboxctl.startWith(TestStacks.environment(stack.stack()), "slot", "recover", "--yes")
                        .expect(0, LONG_ENOUGH);
            });

            assertThat(trial.finish()).matches(Outcome::keepsThePromise);
        }
    }

    /** Needs the right to mount: a folder is never full. */
    @ParameterizedTest
    @EnumSource(Profile.class)
    void withoutALimitTheDatabaseStopsAndContinuesWhenThereIsRoom(Profile profile) throws Exception {
        assumeTrue(volume.isMounted(), "Missing: the privilege to mount a file system.");
        try (TestServer server = start();
                ServiceAddress address = ServiceAddress.leadingTo(server.port());
                FaultStack stack = FaultStack.startOn(address.postgres(), profile);
                Trial trial = stack.trial("disk full of WAL, without a limit")) {
            stack.broker().kill();
            await().atMost(LONG_ENOUGH).until(() -> isRefused(server));
            server.kill();
            stack.broker().start();
            volume.enlarge();

            try (TestServer again = start()) {
                trial.fault(() -> address.leadTo(again.port()));

                assertThat(trial.finish()).matches(Outcome::keepsThePromise);
            }
        }
    }

    private SlotMonitor watch(FaultStack stack) throws Exception {
        return TrialMonitor.start(
                folder,
                stack.stack().postgres(),
                stack.stack().connectUrl(),
                volume.setting(),
                "connect.main.kafka.bootstrap.servers=" + stack.stack().bootstrapServers(),
                "action.restart=on",
                "action.heartbeat=on",
                "action.stop=on");
    }

    private TestServer start() throws IOException {
        return TestServer.start(
                VERSION,
                folder.resolve("data"),
                Map.of("max_wal_size", MAX_WAL_MEGABYTES + "MB", "min_wal_size", "8MB"),
                volume.initdb());
    }

    private static boolean isRefused(TestServer server) {
        try {
            server.run(NOISE);
            return false;
        } catch (SQLException e) {
            return true;
        }
    }
}
