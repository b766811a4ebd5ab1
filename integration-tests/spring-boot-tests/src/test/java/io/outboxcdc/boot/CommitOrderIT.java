package io.outboxcdc.boot;

import jakarta.persistence.EntityManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import java.util.UUID;
import javax.sql.DataSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The inbox sends COMMIT with its last check. Whatever writes late in a commit must still share the claim's transaction. */
@Tag("full")
class CommitOrderIT extends ListenerFixture {

    static class LateWriter extends Recording {
        @Autowired
        ObjectProvider<EntityManagerFactory> jpa;

        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void on(OrderPlaced event) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCompletion() {
                    write(event.item(), "callback");
                }
            });
            jpa.ifAvailable(factory -> {
                Account account = new Account(event.item().hashCode());
                account.afterInsert = () -> write(event.item(), "flush");
                SharedEntityManagerCreator.createSharedEntityManager(factory).persist(account);
            });
        }

        private void write(String item, String phase) {
            try {
                effect(phase);
                jdbc.execute(item.equals(phase) ? "SELECT 1 / 0" : "SELECT 1");
            } catch (DataAccessException swallowed) {
                // PostgreSQL would now turn COMMIT into a silent rollback.
            }
        }
    }

    static class WritingManager extends LateWriter {
        @Bean
        static PlatformTransactionManager transactionManager(DataSource dataSource) {
            return new DataSourceTransactionManager(dataSource) {
                @Override
                protected void doCommit(DefaultTransactionStatus status) {
                    new JdbcTemplate(dataSource)
                            .update(
                                    "INSERT INTO effect SELECT 'manager' FROM inbox WHERE xmin = pg_current_xact_id_if_assigned()::xid");
                    super.doCommit(status);
                }
            };
        }
    }

    @ParameterizedTest
    @CsvSource({"false, callback", "true, flush"})
    @Tag("ci")
    void lateWritesCommitWithTheClaimAndTheirErrorsFailTheMessage(boolean jpa, String lastPhase) {
        database.execute(Account.TABLE);
        start(
                LateWriter.class,
                jpa ? "spring.autoconfigure.exclude=" : Application.WITHOUT_JPA,
                "outbox.inbox.retry.max-attempts=1");

        UUID good = place("a", "good");
        place("b", lastPhase);

        eventually(() -> assertThat(parked()).hasSize(1));
        assertThat(column("SELECT text FROM effect ORDER BY seq"))
                .endsWith(lastPhase)
                .doesNotHaveDuplicates();
        assertThat(column("SELECT message_id FROM effect LEFT JOIN inbox ON inbox.xmin = effect.xmin"))
                .containsOnly(good.toString());
    }

    @Test
    void anUnknownTransactionManagerStillSendsTheCommitItself() {
        start(WritingManager.class);

        place("a", "good");

        awaitEffects("callback", "manager");
    }
}
