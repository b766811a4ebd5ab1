package io.outboxcdc.boot;

import io.outboxcdc.spring.OutboxPublisher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import javax.sql.DataSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Listeners work with the size, isolation level and driver options that the application's pool has. */
@Tag("full")
class ListenerPoolIT extends ListenerFixture {
    static class Plain extends Recording {
        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void on(String payload) {
            effect(payload);
        }
    }

    static class Nesting extends Recording {
        @Autowired
        PlatformTransactionManager manager;

        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void on(String payload) {
            nest();
            effect(payload);
        }

        @KafkaListener(topics = TOPIC, groupId = TOPIC + "-second", containerFactory = INBOX)
        void inAnotherGroup(String payload) {
            nest();
        }

        private void nest() {
            jdbc.execute("SELECT pg_sleep(0.01)");
            new TransactionTemplate(
                            manager, new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW))
                    .executeWithoutResult(status -> jdbc.execute("SELECT 1"));
        }
    }

    static class Publishing extends Recording {
        private final Set<String> seen = ConcurrentHashMap.newKeySet();

        @Autowired
        OutboxPublisher outbox;

        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void on(String payload) {
            outbox.publish("order", payload, "Seen", "a\\b'");
            effect(payload);
            if (payload.equals("1") && seen.add(payload)) {
                throw new IllegalStateException("once");
            }
        }
    }

    @WithAndWithoutWorkers
    void nestedTransactionsAndTheApplicationGetConnectionsFromTheDefaultPool(String mode, CapturedOutput log) {
        burst(300, 100);
        start(Nesting.class, mode);

        JdbcTemplate application = context.getBean(JdbcTemplate.class);
        eventually(() -> assertThat(application.queryForObject("SELECT count(*) FROM effect", Integer.class))
                .isEqualTo(300));

        awaitBurst(300, 100);
        assertThat(log).doesNotContain("unavailable", "INBOX_POOL_EXHAUSTED", "attempt 1");
        assertThat(Pattern.compile("INBOX_POOL_TOO_SMALL.* 32 .* 10 ")
                        .matcher(log.getAll())
                        .find())
                .isEqualTo(!mode.endsWith("=0"));
    }

    @WithAndWithoutWorkers
    void anExhaustedPoolIsNoOutage(String mode, CapturedOutput log) throws SQLException {
        start(
                Plain.class,
                mode,
                "spring.datasource.hikari.maximum-pool-size=1",
                "spring.datasource.hikari.connection-timeout=1000");

        try (Connection only = context.getBean(DataSource.class).getConnection()) {
            burst(5, 5);
            eventually(() -> assertThat(log).contains("INBOX_POOL_EXHAUSTED"));
            assertThat(only.isValid(0)).isTrue();
        }

        awaitBurst(5, 5);
        assertThat(log).doesNotContain("database is unavailable");
        assertThat(count("failures")).isZero();
    }

    @ParameterizedTest
    @CsvSource({"REPEATABLE_READ, 0", "REPEATABLE_READ, 8", "SERIALIZABLE, 0", "SERIALIZABLE, 8"})
    void theInboxCausesNoSerializationFailures(String level, int workers) {
        burst(600, 30);
        database.execute("ALTER TABLE effect ADD level text DEFAULT current_setting('transaction_isolation')");
        start(
                Plain.class,
                "outbox.inbox.workers=" + workers,
                "outbox.inbox.metrics-interval=50ms",
                "spring.kafka.consumer.max-poll-records=10",
                "spring.datasource.hikari.transaction-isolation=TRANSACTION_" + level);

        awaitBurst(600, 30);
        assertThat(List.of(count("failures"), count("database.errors"))).containsOnly(0.0);
        assertThat(column("SELECT DISTINCT upper(level) FROM effect")).containsExactly(level.replace('_', ' '));
    }

    @ParameterizedTest
    @CsvSource({
        "preferQueryMode=simple, 0",
        "preferQueryMode=simple, 4",
        "prepareThreshold=-1, 0",
        "prepareThreshold=-1, 4",
        "prepareThreshold=0&autosave=always&reWriteBatchedInserts=true, 4"
    })
    void driverOptionsChangeNothing(String option, int workers) {
        burst(30, 3);
        start(
                Publishing.class,
                "outbox.inbox.workers=" + workers,
                "outbox.sql.init=without-slot",
                "outbox.lock=always",
                "spring.datasource.url=" + url + "&" + option);

        awaitBurst(30, 3);
        assertThat(column("SELECT payload #>> '{}' FROM outbox")).hasSize(30).containsOnly("a\\b'");
        assertThat(List.of(count("failures"), count("database.errors"))).containsExactly(1.0, 0.0);
    }
}
