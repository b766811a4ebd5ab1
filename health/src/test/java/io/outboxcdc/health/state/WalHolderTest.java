package io.outboxcdc.health.state;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import static io.outboxcdc.health.state.SampleBuilder.MB;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** Names what retains the most WAL, so that a healthy connector is not blamed. */
class WalHolderTest {

    static Stream<Arguments> holders() {
        return Stream.of(
                Arguments.of(
                        "the transaction of pid 4711 (billing), open for 2 h and idle after INSERT, through logical slot outbox (900 MB)",
                        "pg_terminate_backend(4711)",
                        healthy().retained(900 * MB).writer(7200)),
                Arguments.of(
                        "prepared transaction 'o''hara-7', open for 2 h, through logical slot outbox (900 MB)",
                        "ROLLBACK PREPARED 'o''hara-7'",
                        healthy().retained(900 * MB).prepared(7200)),
                Arguments.of(
                        "the archiver (900 MB, failing)",
                        "archive_command",
                        healthy().retained(MB).archiverHolds(900 * MB).writer(7200)),
                Arguments.of(
                        "physical slot berlin (900 MB, inactive)",
                        "Start the standby",
                        healthy().retained(MB).standbyHolds(900 * MB).writer(7200)),
                Arguments.of(
                        "logical slot outbox (900 MB, inactive)",
                        "Start its client",
                        healthy().unconfirmed(900 * MB).inactive().writer(7200)));
    }

    @ParameterizedTest
    @MethodSource("holders")
    void theLargestWalHolderIsNamedWithItsFix(String who, String next, SampleBuilder sample) {
        WalHolder first = WalHolder.of(sample.server(), Duration.ofSeconds(60)).get(0);

        assertThat(first.who()).isEqualTo(who);
        assertThat(first.next()).contains(next);
    }

    @Test
    void aYoungTransactionIsNotBlamedForWhatWaitsForACheckpoint() {
        List<WalHolder> holders =
                WalHolder.of(healthy().retained(900 * MB).writer(5).server(), Duration.ofSeconds(60));

        assertThat(holders.get(0).slot()).isEqualTo(Optional.of("outbox"));
    }
}
