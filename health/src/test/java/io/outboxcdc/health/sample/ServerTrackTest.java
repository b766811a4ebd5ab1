package io.outboxcdc.health.sample;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.state.Promotion;
import io.outboxcdc.health.state.SampleBuilder;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import static io.outboxcdc.health.state.SampleBuilder.NOW;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** Tracks a server's identity and timeline through failovers and restores. */
class ServerTrackTest {

    @Test
    void aServerThatTheConfigurationHasNamedIsExpectedAlsoWhenItNamesNoneAnyMore() {
        ServerTrack first = track(Optional.empty());
        take(first, "7000");
        assertThat(take(first, "7001")).isPresent();

        ServerTrack acknowledged = track(Optional.of("7001"));
        acknowledged.restore(first.save());
        assertThat(take(acknowledged, "7001")).isEmpty();

        ServerTrack next = track(Optional.empty());
        next.restore(acknowledged.save());
        assertThat(take(next, "7001")).isEmpty();
        assertThat(take(next, "7000")).isPresent();
    }

    /** The alert must resolve after the documented repair of a restored dump, or it would hide later faults. */
    @Test
    void aServerOnWhichASlotWasRegisteredSinceTheChangeIsTheOneToExpect() {
        ServerTrack server = track(Optional.empty());
        take(server, "7000");
        SampleBuilder restored = healthy().server("7001", 1);

        assertThat(change(server, restored.registered(0, NOW.minusSeconds(60))))
                .as("the dump has the former registration")
                .isPresent();
        ServerTrack later = track(Optional.empty());
        later.restore(server.save());
        assertThat(change(later, restored.registered(0, NOW.plusSeconds(60)))).isEmpty();
        assertThat(change(later, healthy().server("7000", 1).registered(0, NOW)))
                .isPresent();

        ServerTrack configured = track(Optional.of("7000"));
        configured.restore(server.save());
        assertThat(change(configured, restored)).as("the configuration's word").isPresent();
    }

    @Test
    void positionsOfAnotherServerAreIgnored() {
        ServerTrack server = track(Optional.empty());
        take(server, "7000");

        take(server, "7001");

        assertThat(server.heads().points()).hasSize(1);
    }

    @Test
    void aPromotionIsShownOnceAndOnlyByTheServerThatWasPromoted() {
        ServerTrack server = track(Optional.empty());

        assertThat(promotion(server, healthy())).isEmpty();
        assertThat(promotion(server, healthy().promoted(2, 0, 1).inRecovery())).isEmpty();
        assertThat(promotion(server, healthy().promoted(2, 0, 1))).isPresent();
        assertThat(promotion(server, healthy().promoted(2, 0, 6))).isEmpty();
        assertThat(promotion(server, healthy())).as("the former primary").isEmpty();
        assertThat(promotion(server, healthy().promoted(2, 0, 60))).isEmpty();
    }

    @Test
    void aPromotionWhileNoMonitorRanIsShown() {
        ServerTrack before = track(Optional.empty());
        promotion(before, healthy());
        ServerTrack after = track(Optional.empty());
        after.restore(before.save());

        assertThat(promotion(after, healthy().promoted(2, 0, 60))).isPresent();
        assertThat(promotion(track(Optional.empty()), healthy().promoted(2, 0, 60)))
                .as("nothing is known of the time before")
                .isEmpty();
    }

    /** A restored disk can pass the old offset within one sample, and the connector would skip the WAL before it. */
    @Test
    void aRestartAtAnEarlierWalPositionIsARestore() {
        ServerTrack server = track(Optional.empty());
        promotion(server, healthy().checkpoint(900));

        assertThat(promotion(server, healthy().wroteMore(100).checkpoint(1000)))
                .as("it runs on")
                .isEmpty();
        SampleBuilder restarted = healthy().wroteMore(500).databaseStarted(NOW);
        assertThat(promotion(track(server), restarted.checkpoint(400))).isEmpty();
        assertThat(promotion(track(server), restarted.checkpoint(600)))
                .hasValueSatisfying(found -> assertThat(found.position())
                        .isEqualTo(healthy()
                                .wroteMore(-100)
                                .build()
                                .headAfterOffset()
                                .orElseThrow()));
    }

    private static ServerTrack track(ServerTrack before) {
        ServerTrack after = track(Optional.empty());
        after.restore(before.save());
        return after;
    }

    private static Optional<Promotion> promotion(ServerTrack server, SampleBuilder sample) {
        server.take(NOW, sample.build().server());
        return server.promotion();
    }

    private static Optional<String> change(ServerTrack server, SampleBuilder sample) {
        server.take(NOW, sample.build().server());
        return server.change();
    }

    private static Optional<String> take(ServerTrack server, String identifier) {
        server.take(
                NOW.plusSeconds(60L * server.heads().points().size()),
                healthy().server(identifier, 1).build().server());
        return server.change();
    }

    private static ServerTrack track(Optional<String> expected) {
        return new ServerTrack(
                new DatabaseTarget(
                        "shop", "", "", "", List.of(), Optional.empty(), OptionalLong.empty(), expected, List.of()),
                Duration.ofSeconds(5));
    }
}
