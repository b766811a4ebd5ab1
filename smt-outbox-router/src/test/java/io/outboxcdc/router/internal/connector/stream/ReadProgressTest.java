package io.outboxcdc.router.internal.connector.stream;

import io.debezium.connector.postgresql.connection.ReplicationMessage.Operation;
import io.outboxcdc.router.internal.connector.offset.QuietRange;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ReadProgressTest {

    private static final long START = 100;

    /** {@code end} is where its transaction ends. */
    private record Message(Operation operation, long lsn, long end, int number) {}

    private final ReadProgress progress = new ReadProgress(START);

    @Property(tries = 500)
    void anyReconnectionsYieldEachMessageOnceAndNoQuietRangeHasOne(@ForAll long seed) throws SQLException {
        Random random = new Random(seed);
        List<Message> slot = slot(random);
        ReadProgress reader = new ReadProgress(START);
        List<Message> received = new ArrayList<>();
        long confirmed = START;
        for (int next = 0; next < slot.size(); ) {
            Message message = slot.get(next++);
            if (reader.isNew(message.operation, message.lsn, message.end)) {
                received.add(message);
            }
            // Inside a transaction, the driver's position can be anything.
            reader.idleAt(message.end + random.nextInt(message.lsn == message.end ? 90 : 500));
            QuietRange quiet = reader.quiet();
            assertThat(slot).noneMatch(other -> quiet.since() < other.end && other.end <= quiet.until());
            if (random.nextInt(8) == 0) {
                long from = random.nextLong(confirmed, reader.position() + 1);
                confirmed = from;
                reader.reconnectedAt(from);
                next = (int) slot.stream().filter(other -> other.end <= from).count();
            }
        }
        assertThat(received).isEqualTo(slot);
    }

    @Test
    void aRowAndAMessageAtOneLsnMayChangePlaces() throws SQLException {
        progress.isNew(Operation.BEGIN, 110, 7);
        progress.isNew(Operation.MESSAGE, 120, 0);

        progress.reconnectedAt(START);

        assertThat(progress.isNew(Operation.BEGIN, 110, 7)).isFalse();
        assertThat(progress.isNew(Operation.INSERT, 120, 0)).isTrue();
        assertThat(progress.isNew(Operation.MESSAGE, 120, 0)).isFalse();
    }

    @Test
    void anotherTransactionThanTheInterruptedOneIsAnError() throws SQLException {
        progress.isNew(Operation.BEGIN, 110, 7);

        progress.reconnectedAt(START);

        assertThatThrownBy(() -> progress.isNew(Operation.BEGIN, 110, 8)).isInstanceOf(SQLException.class);
    }

    @Test
    void aRepetitionThatMissesTheLastEndIsAnError() throws SQLException {
        progress.isNew(Operation.MESSAGE, 200, 0);
        progress.idleAt(250);
        assertThat(progress.quiet()).isEqualTo(new QuietRange(200, 250));

        progress.reconnectedAt(START);

        assertThatThrownBy(() -> progress.isNew(Operation.MESSAGE, 300, 0)).isInstanceOf(SQLException.class);
    }

    private static List<Message> slot(Random random) {
        List<Message> slot = new ArrayList<>();
        for (long end = 2 * START; end <= 8 * START; end += START) {
            boolean transaction = random.nextInt(4) > 0;
            if (transaction) {
                slot.add(new Message(Operation.BEGIN, random.nextLong(end), end, slot.size()));
                for (int left = random.nextInt(5); left > 0; left--) {
                    slot.add(new Message(
                            random.nextBoolean() ? Operation.INSERT : Operation.MESSAGE, end - 20, end, slot.size()));
                }
            }
            slot.add(new Message(transaction ? Operation.COMMIT : Operation.MESSAGE, end, end, slot.size()));
        }
        return slot;
    }
}
