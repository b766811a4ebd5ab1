package io.outboxcdc.pipeline.connect.reader;

import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.offset.Gap;
import io.outboxcdc.pipeline.connect.reader.SlotPosition.Outlook;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class OffsetCacheTest {

    private static final long SECOND = 1_000_000_000;

    private final OffsetCache cache = new OffsetCache();
    private Map<String, String> config = Map.of("exactly.once.support", "required");
    private Outlook outlook = Outlook.ADVANCE;
    private long nanos;
    private int requests;
    private long flushedAtStandstill;

    @Test
    void aStreamingConnectorIsAskedEveryFiveMinutesAndShowsNoGap() {
        stream(3_600);

        assertThat(requests).isBetween(12, 14);
    }

    @ParameterizedTest
    @CsvSource({"RUNNING, 2", "RUNNING,", "STOPPED,", "PAUSED, 1"})
    void aGapShowsInTheFirstSampleAfterTheConnectorOrStateChanged(String state, @Nullable Integer reader) {
        stream(60);

        assertThat(sample(state, reader, 900, 60)).contains(new Gap(new Lsn(900), new Lsn(60)));
    }

    @Test
    void twoRequestsSufficeWhenTheSlotTrailsTheOffset() {
        for (int lsn = 1; lsn < 200; lsn++) {
            assertThat(sample("RUNNING", 1, lsn, lsn + 3L)).isEmpty();
        }

        assertThat(requests).isEqualTo(2);
    }

    @Test
    void anOffsetAlteredWhileStoppedShowsAtOnce() {
        stream(60);
        assertThat(sample("STOPPED", null, 60, 60)).isEmpty();

        assertThat(sample("STOPPED", null, 60, 30)).isPresent();
    }

    @Test
    void anInactiveSlotThatMovesShowsItsGapAtOnce() {
        stream(60);
        assertThat(sample("RUNNING", null, 60, 60)).isEmpty();

        assertThat(sample("RUNNING", null, 900, 60)).isPresent();
    }

    @Test
    void anotherClientThatConsumesTheSlotIsNotTakenForTheConnector() {
        stream(60);
        for (int lsn = 60; lsn <= 70; lsn++) {
            sample("RUNNING", 2, lsn, 60);
        }

        for (int lsn = 71; lsn < 200; lsn++) {
            assertThat(sample("RUNNING", 2, lsn, 60)).isPresent();
        }
    }

    @Test
    void aStandstillIsReadWithinSecondsAndThenForATenthOfTheTime() {
        stream(60);
        requests = 0;

        List<Optional<Gap>> gaps =
                Stream.generate(() -> sample("RUNNING", 1, 60, 30)).limit(100).toList();

        assertThat(gaps.subList(5, 100)).allMatch(Optional::isPresent);
        assertThat(requests).isBetween(8, 10);
    }

    @Test
    void anAnswerThatOutlastsItsSampleServesALaterOneWithoutAFalseGap() {
        CompletableFuture<Reading<Optional<ConnectorOffset>>> answer = new CompletableFuture<>();
        AtomicInteger asked = new AtomicInteger();
        OffsetRequests slow = new OffsetRequests(URI.create("http://connect"), Duration.ZERO, connector -> {
            asked.incrementAndGet();
            return answer.join();
        });
        List<ConnectorFacts> connectors = List.of(connector("RUNNING"));
        for (int lsn = 10; lsn < 15; lsn++) {
            assertThat(slow.read(connectors, Map.of("outbox", slot(1, lsn))).values())
                    .singleElement()
                    .matches(offset -> offset.reason().isPresent());
        }

        answer.complete(Reading.known(offset(10)));

        await().untilAsserted(() -> assertThat(slow.read(connectors, Map.of("outbox", slot(1, 20))))
                .containsEntry("outbox", Reading.known(offset(20))));
        assertThat(asked).hasValue(1);
    }

    @ParameterizedTest
    @CsvSource({"change-me, 13", "${env:PASSWORD}, 13", "${outbox:/secrets/db:password}, 13", "${vault:db:password}, 2"
    })
    void aWorkerWithDefaultPropertiesIsAskedAsRarelyAndNotAtAllForAnExpiringSecret(String password, int perHour) {
        config = Map.of("heartbeat.interval.ms", "1000", "database.password", password);

        flushEveryMinute(3_600);

        assertThat(requests).isEqualTo(perHour);
    }

    @Test
    void aSlotWithNothingToConfirmIsNoReasonToAsk() {
        config = Map.of("database.password", "${vault:db:password}");
        outlook = Outlook.IDLE;

        standStill("RUNNING", 1, 3_600);

        assertThat(requests).isOne();
    }

    @Test
    void aMissedOffsetFlushIsReadWithinSeconds() {
        config = Map.of();
        flushEveryMinute(120);
        requests = 0;

        standStill("RUNNING", 1, 64);
        assertThat(requests).isZero();
        standStill("RUNNING", 1, 2);
        assertThat(requests).isOne();
    }

    /** Only Connect's answer tells a Kafka outage from a fault of the monitor's own login. */
    @Test
    void anUnreadableKafkaIsCheckedUntilTheSlotAdvances() {
        config = Map.of();
        flushEveryMinute(120);
        requests = 0;
        outlook = Outlook.KAFKA_UNREADABLE;

        standStill("RUNNING", 1, 6);
        assertThat(requests).isOne();

        flushEveryMinute(180);
        requests = 0;
        flushEveryMinute(3_600);
        assertThat(requests).isLessThan(14);
    }

    @ParameterizedTest
    @CsvSource({"RUNNING, 1", "FAILED,", "PAUSED, 1"})
    void theRequestsOfALastingFaultLeaveTimeToReloadASecret(String state, @Nullable Integer reader) {
        config = Map.of("database.password", "${vault:db:password}");
        standStill(state, reader, 3_600);
        requests = 0;

        standStill(state, reader, 3_600);

        assertThat(requests).isOne();
    }

    /** Before Debezium 3.4, the driver confirms keepalives, so the slot never follows the offset. */
    @Test
    void aSlotThatLeadsItsOffsetIsAskedEveryFiveMinutesInTheEnd() {
        for (int lsn = 100; lsn < 3_700; lsn++) {
            assertThat(sample("RUNNING", 1, lsn, 1)).isPresent();
        }

        assertThat(requests).isBetween(12, 20);
    }

    private void flushEveryMinute(int seconds) {
        for (int second = 0; second < seconds; second++) {
            assertThat(sample("RUNNING", 1, flushed(), flushed())).isEmpty();
        }
    }

    /** The position of the latest flush, as of the next sample. */
    private long flushed() {
        return 1 + (nanos / SECOND + 1) / 60;
    }

    private void standStill(String state, @Nullable Integer reader, int seconds) {
        long position = flushedAtStandstill == 0 ? flushed() : flushedAtStandstill;
        flushedAtStandstill = position;
        for (int second = 0; second < seconds; second++) {
            sample(state, reader, position, position);
        }
    }

    private void stream(int seconds) {
        for (int lsn = 1; lsn <= seconds; lsn++) {
            assertThat(sample("RUNNING", 1, lsn, lsn)).isEmpty();
        }
    }

    /** One sample a second; a request takes a second too. */
    private Optional<Gap> sample(String state, @Nullable Integer reader, long confirmed, long stored) {
        nanos += SECOND;
        var context = new OffsetCache.Context(connector(state), slot(reader, confirmed));
        return Gap.between(
                context.slot().confirmed(),
                cache.get(nanos, context).flatMap(Reading::value).orElseGet(() -> {
                    requests++;
                    cache.put(nanos, context, offset(stored), SECOND);
                    return offset(stored);
                }));
    }

    private ConnectorFacts connector(String state) {
        return new ConnectorFacts(
                "outbox",
                "",
                new ReportedState(
                        "outbox",
                        RunState.of(state),
                        "",
                        List.of(new ReportedState.Task(0, RunState.of(state), "", "", Optional.empty()))),
                config,
                Reading.unknown(""));
    }

    private SlotPosition slot(@Nullable Integer reader, long confirmed) {
        return new SlotPosition(Optional.ofNullable(reader), Optional.of(new Lsn(confirmed)), outlook);
    }

    private static Optional<ConnectorOffset> offset(long position) {
        Optional<Lsn> lsn = Optional.of(new Lsn(position));
        return Optional.of(new ConnectorOffset(Map.of(
                "lsn_commit",
                lsn.orElseThrow().position(),
                "lsn_proc",
                lsn.orElseThrow().position(),
                "lsn",
                lsn.orElseThrow().position())));
    }
}
