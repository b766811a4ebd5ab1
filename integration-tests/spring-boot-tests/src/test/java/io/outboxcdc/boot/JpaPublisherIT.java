package io.outboxcdc.boot;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.orm.jpa.SharedEntityManagerCreator;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

@SpringBootTest
class JpaPublisherIT extends PublisherContract {

    @Test
    void aFailedFlushRollsTheEventBack(@Autowired EntityManagerFactory factory) {
        EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(factory);

        assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                    entities.persist(new Parcel("rejected"));
                    publish();
                }))
                .hasMessageContaining("parcel_label_check");

        events.assertNone();
    }
}
