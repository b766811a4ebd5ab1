package io.outboxcdc.health.state;

import io.outboxcdc.sql.internal.task.Lsn;
import org.junit.jupiter.api.Test;

import java.util.Optional;
import java.util.OptionalLong;

import static io.outboxcdc.health.state.SampleBuilder.MB;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** Recognizes that a client is only waiting for the server to decode. A restart would discard that work. */
class SlotFactsTest {

    private static final Optional<Lsn> NOT_KNOWN = Optional.empty();

    @Test
    void aSpilledTransactionCountsAsDecoding() {
        assertThat(isBeingDecoded(healthy().spilled(OptionalLong.of(MB)), NOT_KNOWN, 0))
                .isTrue();
        assertThat(isBeingDecoded(healthy().spilled(OptionalLong.of(0)), NOT_KNOWN, MB))
                .isFalse();
    }

    @Test
    void theSpillCounterIsUsedWhenSpillFilesCannotBeListed() {
        assertThat(isBeingDecoded(healthy().spilled(OptionalLong.empty()), NOT_KNOWN, MB))
                .isTrue();
        assertThat(isBeingDecoded(healthy().spilled(OptionalLong.empty()), NOT_KNOWN, 0))
                .isFalse();
    }

    @Test
    void spillFilesOfAnEndedWalSenderDoNotCountAsDecoding() {
        assertThat(isBeingDecoded(healthy().spilled(OptionalLong.of(MB)).inactive(), NOT_KNOWN, 0))
                .isFalse();
    }

    @Test
    void aWalsenderThatIsFarBehindAndMovesIsDecoding() {
        SampleBuilder behind = healthy().unsent(500 * MB);
        Optional<Lsn> sent = behind.slot().walsender().flatMap(SlotFacts.Walsender::sent);
        Optional<Lsn> earlier = sent.map(position -> new Lsn(position.position() - 1));

        assertThat(isBeingDecoded(behind, earlier, 0)).isTrue();
        assertThat(isBeingDecoded(behind.waitEvent("WalSenderWriteData"), sent, 0))
                .isFalse();
    }

    @Test
    void aWalsenderThatKeepsUpWithWhatOthersWriteIsNot() {
        assertThat(isBeingDecoded(healthy().unsent(MB), Optional.of(new Lsn(1)), 0))
                .isFalse();
    }

    private static boolean isBeingDecoded(SampleBuilder sample, Optional<Lsn> sentBefore, long spilledRecently) {
        return sample.slot().isBeingDecoded(sentBefore, spilledRecently);
    }
}
