package io.outboxcdc.router.internal.connector.offset;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;

import static org.assertj.core.api.Assertions.assertThat;

class SlotConfirmerTest {

    private final List<Map<String, ?>> confirmed = new CopyOnWriteArrayList<>();

    @Test
    void confirmsTheLastRecordOfTheLastCommitWhateverTheOrderOfAcknowledgements() {
        CommittedOffset committed = new CommittedOffset();
        committed.recordCommitted(2, Map.of("lsn", 20L));
        committed.recordCommitted(1, Map.of("lsn", 30L));
        assertThat(committed.transactionCommitted()).isPresent();
        assertThat(committed.transactionCommitted()).isEmpty();

        new SlotConfirmer("outbox", committed::latest, confirmed::add).finish();

        assertThat(confirmed).isEqualTo(List.of(Map.of("lsn", 20L)));
    }

    @Test
    void aReadThatOutlivesItsStreamConfirmsNothing() {
        Semaphore reading = new Semaphore(0);
        Semaphore answered = new Semaphore(0);
        SlotConfirmer confirmer = new SlotConfirmer(
                "outbox",
                () -> {
                    reading.release();
                    answered.acquireUninterruptibly();
                    return Map.of("lsn", 1L);
                },
                confirmed::add);
        confirmer.request();
        reading.acquireUninterruptibly();

        confirmer.close();
        answered.release();
        confirmer.finish();

        assertThat(confirmed).isEmpty();
    }
}
