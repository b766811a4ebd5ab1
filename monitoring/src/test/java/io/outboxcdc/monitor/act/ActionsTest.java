package io.outboxcdc.monitor.act;

import com.sun.net.httpserver.HttpServer;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.sample.SlotStatus.Measures;
import io.outboxcdc.health.sample.Sources;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.StateFinding;
import io.outboxcdc.health.state.TimeLag;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.config.Configuration.Stop;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.postgres.slot.ServiceReport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import static io.outboxcdc.health.state.SampleBuilder.NOW;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Decides when to restart a failed or stalled connector, and when to stop one. Restarts must not keep interrupting the
 * decoding of a large transaction. MonitorActionsIT checks their effect on a real worker.
 */
class ActionsTest {

    private static final Duration AN_HOUR = Duration.ofHours(1);
    private static final Forecast SHORT_OF_TIME = new Forecast(OptionalDouble.of(60), OptionalDouble.empty());
    private static final Forecast NO_END_IN_SIGHT = new Forecast(OptionalDouble.empty(), OptionalDouble.empty());

    private final AtomicInteger restarts = new AtomicInteger();
    private final AtomicInteger stops = new AtomicInteger();
    private final AtomicInteger answer = new AtomicInteger(202);
    private final AtomicBoolean loginRefused = new AtomicBoolean();
    private Forecast forecast = SHORT_OF_TIME;
    private HttpServer connect;
    private Sources sources;
    private Actions actions;
    private boolean recovering;

    @SuppressWarnings("NullAway.Init") // before each test
    ActionsTest() {}

    @BeforeEach
    void start() throws IOException {
        connect = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        connect.createContext("/connectors/outbox/restart", exchange -> {
            restarts.incrementAndGet();
            exchange.sendResponseHeaders(answer.get(), -1);
            exchange.close();
        });
        connect.createContext("/connectors/outbox/stop", exchange -> {
            stops.incrementAndGet();
            exchange.sendResponseHeaders(202, -1);
            exchange.close();
        });
        connect.createContext("/connector-plugins/", exchange -> {
            byte[] body = "{\"configs\": [{\"value\": {\"name\": \"database.hostname\", \"errors\": [%s]}}]}"
                    .formatted(loginRefused.get() ? "\"FATAL\"" : "")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        connect.start();
        URI url = URI.create("http://127.0.0.1:" + connect.getAddress().getPort());
        sources = new Sources(
                List.of(),
                List.of(new ConnectTarget(
                        "main", url, Optional.empty(), Optional.empty(), Set.of("outbox"), Map.of(), List.of())));
        actions = actions(new Configuration.Actions(true, false, 0, Stop.NONE, false, false, false));
    }

    private Actions actions(Configuration.Actions settings) {
        return new Actions(settings, sources, Map.of(), slot -> recovering);
    }

    @AfterEach
    void stop() {
        sources.close();
        connect.stop(0);
    }

    @Test
    void aConnectorIsRestartedOncePerStall() {
        standStill(NOW, AN_HOUR, false);
        assertThat(restarts).hasValue(1);

        standStill(NOW.plus(AN_HOUR), AN_HOUR, false);
        assertThat(restarts).hasValue(2);
    }

    @Test
    void aTaskThatSaysRunningAndHasLeftItsSlotIsStartedOnceAfterAMinute() {
        forecast = NO_END_IN_SIGHT;

        withoutReader(0, 60, healthy());
        assertThat(restarts).hasValue(0);

        withoutReader(60, 3600, healthy());
        assertThat(restarts).hasValue(1);
    }

    @Test
    void timeInWhichATaskCouldNotReadIsNotHeldAgainstIt() {
        forecast = NO_END_IN_SIGHT;

        withoutReader(0, 50, healthy());
        withoutReader(50, 600, healthy().offsetUnreadable());
        withoutReader(600, 1200, healthy().serverChange("another one"));
        withoutReader(1200, 1250, healthy());

        assertThat(restarts).hasValue(0);
    }

    @Test
    void aConnectorThatIsConnectedIsLeftAloneWhileThereIsTime() {
        forecast = NO_END_IN_SIGHT;

        standStill(NOW, AN_HOUR, false);

        assertThat(restarts).hasValue(0);
    }

    @Test
    void aRestartedMonitorRemembersItsActions() {
        standStill(NOW, Duration.ofMinutes(1), false);
        Actions next = actions(new Configuration.Actions(true, false, 0, Stop.NONE, false, false, false));
        next.restore(actions.save());
        actions = next;

        standStill(NOW, AN_HOUR, false);

        assertThat(restarts).hasValue(1);
    }

    @Test
    void aStartThatConnectRefusedIsTriedAgain() {
        answer.set(409);
        standStill(NOW, Duration.ofSeconds(20), false);
        assertThat(counted()).isZero();
        answer.set(202);

        standStill(NOW, AN_HOUR, false);

        assertThat(restarts).hasValue(2);
        assertThat(counted()).as("the refused one is none").isEqualTo(1);
    }

    @Test
    void aFailedTaskIsRestartedOnlyAfterARecoveryHasReleasedItsLock() {
        Observation failed = healthy().taskFailure("reset").build();
        recovering = true;
        see(NOW, failed);
        see(NOW.plusSeconds(60), failed);
        assertThat(restarts).hasValue(0);

        recovering = false;
        see(NOW.plusSeconds(65), failed);

        assertThat(restarts).hasValue(1);
    }

    @Test
    void onlyRestartsThatConnectAcceptedAreCounted() {
        Observation failed = healthy().taskFailure("reset").build();
        answer.set(409);
        see(NOW, failed);
        see(NOW.plusSeconds(10), failed);
        assertThat(restarts).hasValue(1);
        assertThat(counted()).isZero();

        answer.set(202);
        see(NOW.plusSeconds(60), failed);
        see(NOW.plusSeconds(120), failed);

        assertThat(restarts).hasValue(2);
        assertThat(counted()).isEqualTo(1);
        assertThat(actions.counts(NOW).restartsRecently()).containsEntry("main/outbox", 1L);
    }

    @Test
    void refusedRestartsNeitherDelayTheNextOneNorCountAsRepeatedFailures() {
        Observation failed = healthy().taskFailure("reset").build();
        for (int second = 0; second <= 45; second += 5) {
            see(NOW.plusSeconds(second), SlotState.MISSING, failed);
        }
        see(NOW.plusSeconds(50), SlotState.OK, healthy().build());

        see(NOW.plusSeconds(60), failed);
        assertThat(restarts).hasValue(0);
        see(NOW.plusSeconds(65), failed);

        assertThat(restarts).hasValue(1);
        assertThat(actions.counts(NOW.plusSeconds(65)).restartsRecently()).containsEntry("main/outbox", 1L);
    }

    private long counted() {
        return actions.counts(NOW).restarts().getOrDefault("main/outbox", 0L);
    }

    @Test
    void aConnectorForWhichTheServerDecodesIsLeftAlone() {
        standStill(NOW, AN_HOUR, true);

        assertThat(restarts).hasValue(0);
    }

    @Test
    void aFailedTaskWaitsForKafkaAndIsStartedAsSoonAsItAnswers() {
        Duration outage = Duration.ofMinutes(10);
        for (Duration passed = Duration.ZERO; passed.compareTo(outage) < 0; passed = passed.plusSeconds(5)) {
            see(
                    NOW.plus(passed),
                    healthy()
                            .taskFailure("no broker")
                            .kafkaDown()
                            .offsetUnreadable()
                            .build());
        }
        assertThat(restarts).hasValue(0);

        see(NOW.plus(outage), healthy().taskFailure("no broker").build());

        assertThat(restarts).hasValue(1);
    }

    /** A backoff would delay events for minutes after a few database restarts. */
    @Test
    void aTaskThatFailedWithItsDatabaseIsStartedSoonHoweverOftenThatHappens() {
        for (int restart = 0; restart < 5; restart++) {
            Instant back = NOW.plusSeconds(restart * 20L);
            Observation failed =
                    healthy().databaseStarted(back).taskFailure("no database").build();
            see(back, failed);
            see(back.plusSeconds(5), failed);
        }

        assertThat(restarts).hasValue(5);
    }

    /** A wrong address in the monitor's configuration must not disable restarts. */
    @Test
    void aFailedTaskDoesNotWaitForAKafkaThatTheMonitorAloneDoesNotReach() {
        see(NOW, healthy().taskFailure("reset").kafkaDown().build());
        see(NOW.plusSeconds(10), healthy().taskFailure("reset").kafkaDown().build());

        assertThat(restarts).hasValue(1);
    }

    /** It would skip the events written before its offset. */
    @Test
    void aConnectorWhoseOffsetWasAheadIsNotStartedWhenTheWalHasPassedIt() {
        see(NOW, SlotState.OFFSET_AHEAD, healthy().offsetAgainstHead(0).build());

        see(NOW.plusSeconds(10), healthy().taskFailure("reset").build());
        see(NOW.plus(AN_HOUR), healthy().taskFailure("reset").build());
        assertThat(restarts).hasValue(0);

        Observation moved = healthy().offsetAgainstHead(-1).taskFailure("reset").build();
        see(NOW.plus(AN_HOUR.multipliedBy(2)), moved);
        see(NOW.plus(AN_HOUR.multipliedBy(3)), moved);
        assertThat(restarts).hasValue(1);
    }

    @Test
    void aFailedTaskWaitsUntilItIsKnownWhereTheWalEnds() {
        Observation unknown = healthy().taskFailure("reset").headUnreadable().build();
        see(NOW, unknown);
        see(NOW.plusSeconds(10), unknown);
        assertThat(restarts).hasValue(0);

        see(NOW.plusSeconds(15), healthy().taskFailure("reset").build());

        assertThat(restarts).hasValue(1);
    }

    /** It would make a new slot, and nobody would know of the gap. */
    @Test
    void aConnectorWhoseSlotIsLostIsStoppedWhereThatIsSwitchedOn() {
        see(NOW, SlotState.LOST, healthy().build());
        assertThat(stops).hasValue(0);

        actions = actions(new Configuration.Actions(false, false, 0, Stop.ALL, false, false, false));
        see(NOW, SlotState.LOST, healthy().build());
        assertThat(stops).hasValue(1);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # class,           snapshot.mode, snapshot.events, slot,    task failed, service,  stopped
            PostgresConnector, no_data,       route,           MISSING, false,       ,         true
            PostgresConnector, initial,       route,           LOST,    true,        ,         true
            PostgresConnector, when_needed,   route,           MISSING, false,       ,         false
            PostgresConnector, always,        route,           LOST,    false,       ,         false
            PostgresConnector, when_needed,   drop,            MISSING, false,       ,         true
            PostgresConnector, no_data,       route,           OK,      false,       ,         false
            PostgresConnector, no_data,       route,           LOST,    false,       WATCHING, false
            PostgresConnector, no_data,       route,           MISSING, true,        WATCHING, false
            PostgresConnector, no_data,       route,           MISSING, false,       WATCHING, true
            PostgresConnector, no_data,       route,           MISSING, true,        WAITING,  true
            OutboxConnector,   no_data,       route,           MISSING, false,       ,         false
            """)
    void byDefaultOnlyAConnectorThatCouldSkipEventsIsStopped(
            String type,
            String mode,
            String events,
            SlotState state,
            boolean failed,
            ServiceReport.@Nullable Activity service,
            boolean stopped) {
        actions = actions(new Configuration.Actions(false, false, 0, Stop.THOSE_THAT_COULD_SKIP, false, false, false));
        SampleBuilder sample = healthy()
                .config(Map.of(
                        "connector.class",
                        (type.startsWith("Outbox") ? "io.outboxcdc.router." : "io.debezium.connector.postgresql.")
                                + type,
                        "slot.name",
                        "outbox",
                        "snapshot.mode",
                        mode,
                        "transforms",
                        "outbox",
                        "transforms.outbox.type",
                        "io.outboxcdc.router.OutboxRouter",
                        "transforms.outbox.snapshot.events",
                        events))
                .registered(0)
                .recoveryService(Optional.ofNullable(service).map(activity -> new ServiceReport(activity, "")));
        if (failed) {
            sample.taskFailure("reset");
        }

        see(NOW, state, (state == SlotState.MISSING ? sample.slotMissing() : sample).build());

        assertThat(stops).hasValue(stopped ? 1 : 0);
    }

    @Test
    void aFailedConnectorOfAnOwnTableIsLeftToItsUnattendedRecovery() {
        actions = actions(new Configuration.Actions(false, false, 0, Stop.THOSE_THAT_COULD_SKIP, false, false, false));

        for (String kept : List.of("true", "false")) {
            Map<String, String> config = Map.of("slot.name", "outbox", "recovery.rows.kept", kept);
            see(
                    NOW,
                    SlotState.MISSING,
                    healthy().config(config).taskFailure("reset").slotMissing().build());

            assertThat(stops).hasValue(kept.equals("true") ? 0 : 1);
        }
    }

    /** The monitor's own URL may be the one that leads to the wrong server. */
    @Test
    void aConnectorIsNotStoppedForASlotThatIsMissingOnAnotherServer() {
        actions = actions(new Configuration.Actions(false, false, 0, Stop.ALL, false, false, false));

        see(NOW, SlotState.MISSING, healthy().serverChange("another one").build());

        assertThat(stops).hasValue(0);
    }

    @Test
    void aConnectorThatReadsAnotherServerByNowIsNotStoppedForTheSlotItHasLeft() {
        actions = actions(new Configuration.Actions(false, false, 0, Stop.ALL, false, false, false));
        see(
                NOW,
                SlotState.OK,
                healthy()
                        .config(Map.of("slot.name", "outbox", "database.hostname", "old"))
                        .build());
        Observation moved = healthy()
                .config(Map.of("slot.name", "outbox", "database.hostname", "new"))
                .build();
        see(NOW.plusSeconds(5), SlotState.OK, moved);

        see(NOW.plusSeconds(10), SlotState.LOST, moved);

        assertThat(stops).as("its former task was still there for a moment").hasValue(0);
    }

    @Test
    void nothingIsStartedAgainWhereThatIsSwitchedOff() {
        actions = actions(new Configuration.Actions(false, false, 0, Stop.NONE, false, false, false));

        see(NOW, healthy().taskFailure("reset").build());
        see(NOW.plus(AN_HOUR), healthy().taskFailure("reset").build());
        standStill(NOW, AN_HOUR, false);

        assertThat(restarts).hasValue(0);
    }

    @Test
    void aTaskThatHasReleasedItsSlotIsNotRestartedEvenInAnEmergency() {
        for (int second = 0; second < 600; second += 5) {
            see(NOW.plusSeconds(second), healthy().released().unconfirmed(1).build());
        }

        assertThat(restarts).hasValue(0);
    }

    @Test
    void aRunningTaskIsNotRestartedWhileItsLoginIsRefused() {
        loginRefused.set(true);

        withoutReader(0, 120, healthy());
        standStill(NOW.plusSeconds(120), Duration.ofMinutes(2), false);

        assertThat(restarts).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"role cdc is not permitted to log in", "password authentication failed for user cdc"})
    void aTaskThatFailedOnItsLoginIsRestartedSoonAfterTheRepair(String error) {
        SampleBuilder failed = healthy().taskTrace("org.postgresql.util.PSQLException: FATAL: " + error);
        loginRefused.set(true);
        withoutReader(0, 300, failed);
        assertThat(restarts).hasValue(0);

        loginRefused.set(false);
        withoutReader(300, 320, failed);

        assertThat(restarts).hasValue(1);
    }

    @Test
    void aMissingAclIsRetriedWithABackoff() {
        withoutReader(
                0,
                120,
                healthy().taskTrace("org.apache.kafka.common.errors.TopicAuthorizationException: Not authorized"));

        assertThat(restarts).hasValue(2);
    }

    @Test
    void anEmergencyRestartsNeitherAStartingTaskNorOneThatHandlesItsOwnStalls() {
        withoutReader(0, 55, healthy());
        for (int second = 55; second < 600; second += 5) {
            see(
                    NOW.plusSeconds(second),
                    healthy()
                            .config(Map.of("connector.class", "OutboxConnector"))
                            .unconfirmed(1)
                            .build());
        }

        assertThat(restarts).hasValue(0);
    }

    private void withoutReader(int fromSecond, int toSecond, SampleBuilder sample) {
        for (int second = fromSecond; second < toSecond; second += 5) {
            see(NOW.plusSeconds(second), SlotState.INACTIVE, sample.build());
        }
    }

    /** Samples of a reader that has confirmed nothing since {@code begin}. */
    private void standStill(Instant begin, Duration duration, boolean beingDecoded) {
        for (Duration passed = Duration.ZERO; passed.compareTo(duration) < 0; passed = passed.plusSeconds(5)) {
            SampleBuilder sample = healthy().unconfirmed(1).standstill(Duration.between(begin, NOW));
            see(begin.plus(passed), (beingDecoded ? sample.beingDecoded() : sample).build());
        }
    }

    private void see(Instant time, Observation observation) {
        see(time, SlotState.STALLED_DOWNSTREAM, observation);
    }

    private void see(Instant time, SlotState state, Observation observation) {
        SlotStatus slot = new SlotStatus(
                new StateFinding(state, "", ""),
                time,
                observation,
                new Measures(
                        observation.slot(), 1, 1, 0, new TimeLag(0, false), 0, 0, OptionalDouble.empty(), forecast, 0));
        actions.after(new HealthSample(time, Duration.ZERO, List.of(), List.of(slot), List.of()));
    }
}
