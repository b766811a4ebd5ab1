package io.outboxcdc.admin.internal.read;

import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.Gap;
import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.admin.internal.state.StoredOffset;
import io.outboxcdc.admin.internal.state.WorkerSettings;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class OffsetCacheTest {

    private static final long SECOND = 1_000_000_000;

    private final OffsetCache cache = new OffsetCache();
    private long nanos;
    private int requests;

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
        CompletableFuture<Reading<Optional<StoredOffset>>> answer = new CompletableFuture<>();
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

    private static ConnectorFacts connector(String state) {
        return new ConnectorFacts(
                "outbox",
                "",
                state,
                List.of(new ConnectorFacts.Task(0, state, Optional.empty())),
                Map.of(),
                Reading.unknown(""));
    }

    private static SlotPosition slot(@Nullable Integer reader, long confirmed) {
        return new SlotPosition(Optional.ofNullable(reader), Optional.of(new Lsn(confirmed)));
    }

    private static Optional<StoredOffset> offset(long position) {
        Optional<Lsn> lsn = Optional.of(new Lsn(position));
        return Optional.of(new StoredOffset(
                lsn,
                lsn,
                lsn,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                WorkerSettings.UNKNOWN,
                Set.of()));
    }
}
