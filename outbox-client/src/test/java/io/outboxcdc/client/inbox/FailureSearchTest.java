package io.outboxcdc.client.inbox;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

class FailureSearchTest {

    private final HandlerFailure thrown = new HandlerFailure(new IllegalStateException("thrown"), false, false);
    private final HandlerFailure atCommit = new HandlerFailure(new IllegalStateException("late"), true, false);
    private final HandlerFailure disconnected = new HandlerFailure(new IllegalStateException("gone"), false, true);

    private final FailureSearch search = new FailureSearch(
            new LaneScheduler(query -> new LaneScheduler.Page(List.of(), 0), 500, partition -> true, System::nanoTime),
            List.of());

    @Test
    void messagesBeforeTheFailedOneAreProcessedFirst() {
        search.narrow(stored(3, 4, 7), thrown);
        assertThat(search.endSeq()).isEqualTo(7);
        assertThat(search.culprit()).isNull();
    }

    @Test
    void aMessageThatFailsFirstInItsBatchIsTheCause() {
        search.narrow(stored(3), thrown);
        assertThat(culprit()).isEqualTo(3);
    }

    @Test
    void aFailedCommitMayBeTheFaultOfAnyMessage() {
        search.narrow(stored(1, 2, 3, 4), atCommit);
        assertThat(search.endSeq()).isEqualTo(3);
        search.narrow(stored(1, 2), atCommit);
        assertThat(search.endSeq()).isEqualTo(2);
        search.narrow(stored(1), atCommit);
        assertThat(culprit()).isEqualTo(1);
    }

    /** A restart of the database is nobody's fault, and each restart that a message causes costs all of its clients. */
    @Test
    void aMessageThatEndsTheSessionAgainOnItsOwnIsTheCause() {
        search.narrow(stored(3, 4, 7), disconnected);
        assertThat(search.endSeq()).isEqualTo(7);

        search.narrow(stored(3), disconnected);
        assertThat(search.endSeq()).isEqualTo(4);
        assertThat(search.culprit()).isNull();

        search.narrow(stored(3), disconnected);
        assertThat(culprit()).isEqualTo(3);
    }

    private long culprit() {
        return requireNonNull(search.culprit()).message().seq();
    }

    private static List<StoredMessage> stored(long... seqs) {
        InboxMessage message =
                new InboxMessage("id", "topic", 0, 0, Instant.EPOCH, new byte[0], new byte[0], List.of());
        return LongStream.of(seqs)
                .mapToObj(seq -> new StoredMessage("(0,1)", seq, new UUID(0, seq), 0, true, message))
                .toList();
    }
}
