package io.outboxcdc.health.read;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Measures the age of a replication client's reply on the monitor's clock, because the client's may be wrong. */
class RepliesTest {

    private static final long SECOND = 1_000_000_000;

    private final Replies replies = new Replies();

    @Test
    void anAnswerAgesFromWhenItIsFirstSeenWhateverTimeIsInIt() {
        assertThat(replies.age("outbox", "1999-01-01", 0)).isZero();
        assertThat(replies.age("outbox", "1999-01-01", 40 * SECOND)).isEqualTo(40);
        assertThat(replies.age("outbox", "1999-01-02", 45 * SECOND)).isZero();
        assertThat(replies.age("outbox", "1999-01-02", 50 * SECOND)).isEqualTo(5);
    }
}
