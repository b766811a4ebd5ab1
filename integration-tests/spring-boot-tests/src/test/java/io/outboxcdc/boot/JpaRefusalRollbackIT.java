package io.outboxcdc.boot;

import jakarta.persistence.EntityManagerFactory;
import org.junit.jupiter.api.Test;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

class JpaRefusalRollbackIT extends RefusalRollbackContract {

    @Override
    String[] properties() {
        return new String[0];
    }

    @Override
    PlatformTransactionManager newManager() {
        return new JpaTransactionManager(context.getBean(EntityManagerFactory.class));
    }

    @Test
    void aRefusalThatAnErrorHandlerSwallowsDuringTheFlushRollsBack() {
        Account account = new Account(1);
        account.afterInsert = () -> context.publishEvent(new TypedPublisherIT.Keyless());

        Throwable thrown = catchThrowable(() -> transaction()
                .executeWithoutResult(status -> SharedEntityManagerCreator.createSharedEntityManager(
                                context.getBean(EntityManagerFactory.class))
                        .persist(account)));

        assertRolledBack(thrown, RuntimeException.class);
        assertThat(thrown).rootCause().isInstanceOf(IllegalArgumentException.class);
    }
}
