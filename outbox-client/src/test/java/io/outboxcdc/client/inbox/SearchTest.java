package io.outboxcdc.client.inbox;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

class SearchTest {

    private final HandlerFailure thrown = new HandlerFailure(new IllegalStateException("thrown"), false, false);
    private final HandlerFailure atCommit = new HandlerFailure(new IllegalStateException("late"), true, false);
    private final HandlerFailure sessionOver = new HandlerFailure(new IllegalStateException("gone"), false, true);

    private final Search search = new Search(new LaneScheduler((connection, after, most) -> List.of()));

    @Test
    void whatCameBeforeTheMessageThatThrewIsDoneFirst() {
        search.narrow(stored(3, 4, 7), thrown);
        assertThat(search.end()).isEqualTo(7);
        assertThat(search.blamed()).isNull();
    }

    @Test
    void aMessageThatThrewWhenItWasFirstIsToBlame() {
        search.narrow(stored(3), thrown);
        assertThat(blamed()).isEqualTo(3);
    }

    @Test
    void aFailedCommitMayBeTheFaultOfAnyMessage() {
        search.narrow(stored(1, 2, 3, 4), atCommit);
        assertThat(search.end()).isEqualTo(3);
        search.narrow(stored(1, 2), atCommit);
        assertThat(search.end()).isEqualTo(2);
        search.narrow(stored(1), atCommit);
        assertThat(blamed()).isEqualTo(1);
    }

    /** A restart of the database is nobody's fault, and each restart that a message causes costs all of its clients. */
    @Test
    void aMessageWithWhichTheSessionEndedIsToBlameWhenItHappensAgainWithItAlone() {
        search.narrow(stored(3, 4, 7), sessionOver);
        assertThat(search.end()).isEqualTo(7);

        search.narrow(stored(3), sessionOver);
        assertThat(search.end()).isEqualTo(4);
        assertThat(search.blamed()).isNull();

        search.narrow(stored(3), sessionOver);
        assertThat(blamed()).isEqualTo(3);
    }

    private long blamed() {
        return requireNonNull(search.blamed()).message().seq();
    }

    private static List<StoredMessage> stored(long... seqs) {
        InboxMessage message =
                new InboxMessage("id", "topic", 0, 0, Instant.EPOCH, new byte[0], new byte[0], List.of());
        return LongStream.of(seqs)
                .mapToObj(seq -> new StoredMessage(seq, new UUID(0, seq), 0, true, message))
                .toList();
    }
}
