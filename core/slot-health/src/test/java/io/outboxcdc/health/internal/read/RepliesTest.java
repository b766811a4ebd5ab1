package io.outboxcdc.health.internal.read;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** What would break: a reader whose clock is wrong is said to hang, or hangs and nobody sees it. */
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
