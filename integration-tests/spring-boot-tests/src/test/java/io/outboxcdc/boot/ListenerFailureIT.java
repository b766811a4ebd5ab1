package io.outboxcdc.boot;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import static org.assertj.core.api.Assertions.assertThat;

/** What a failure costs, and where it is reported, with the JDBC and the JPA transaction manager. */
@Tag("full")
class ListenerFailureIT extends ListenerFixture {

    static class Failing extends Recording {
        private final Set<String> seen = ConcurrentHashMap.newKeySet();

        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void on(OrderPlaced event) {
            String item = event.item();
            effect(item);
            if (item.equals("wrapped")) {
                throw new IllegalStateException("secret", new IOException("secret cause"));
            }
            disconnectOnce(item, "in listener");
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    disconnectOnce(item, "in commit");
                }

                @Override
                public void afterCommit() {
                    if (item.equals("after commit")) {
                        throw new ArithmeticException("secret");
                    }
                }
            });
        }

        private void disconnectOnce(String item, String phase) {
            if (item.equals(phase) && seen.add(item)) {
                jdbc.execute("SELECT pg_terminate_backend(pg_backend_pid())");
            }
        }
    }

    static class Executing extends Recording {
        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void on(OrderPlaced event) {
            effect(event.item());
            jdbc.execute(event.item());
        }
    }

    @WithAndWithoutWorkers
    void aListenerCanNeitherEndItsTransactionNorSpoilAPooledConnection(String mode) {
        start(Executing.class, mode, "outbox.inbox.retry.max-attempts=1");
        String readOnly = "SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY";

        List.of("COMMIT", "ROLLBACK").forEach(sql -> place(sql, sql));
        eventually(() -> assertThat(parked()).hasSize(2));
        List.of(readOnly, "SELECT 1").forEach(sql -> place("k", sql));

        awaitEffects(readOnly, "SELECT 1");
        assertThat(parked()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "false, 4", "true, 0", "true, 4"})
    void neitherALostConnectionNorAnAfterCommitFailureIsAnAttempt(boolean jpa, int workers, CapturedOutput log) {
        String manager = jpa ? "spring.autoconfigure.exclude=" : Application.WITHOUT_JPA;
        start(Failing.class, manager, "outbox.inbox.workers=" + workers, "outbox.inbox.retry.max-attempts=1");

        List.of("in listener", "in commit", "after commit", "last").forEach(item -> place("k", item));

        awaitEffects("in listener", "in commit", "after commit", "last");
        assertThat(count("failures")).isZero();
        eventually(() -> assertThat(count("handled")).isEqualTo(4));
        assertThat(log).containsPattern("afterCommit.*ArithmeticException").doesNotContain("secret", "outboxctl inbox");
    }

    @WithAndWithoutWorkers
    void causesAndFramesAreStoredAndMessagesAreNotLogged(String mode, CapturedOutput log) {
        start(Failing.class, mode, "outbox.inbox.retry.max-attempts=2");

        place("k", "wrapped");

        eventually(() -> assertThat(parked())
                .singleElement()
                .asString()
                .containsSubsequence(
                        "IllegalStateException", "Failing.on(", "Caused by: java.io.IOException: secret cause"));
        assertThat(log).contains("java.io.IOException", "Failing.on(").doesNotContain("secret");
    }
}
