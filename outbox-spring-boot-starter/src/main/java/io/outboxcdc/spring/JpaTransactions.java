package io.outboxcdc.spring;

import jakarta.persistence.EntityManager;
import jakarta.transaction.Synchronization;
import org.hibernate.Transaction;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.util.ClassUtils;

import java.util.List;

/** Acts on the JPA transactions among the resources that Spring has bound to a thread. JPA and Hibernate are optional. */
final class JpaTransactions {

    private static final boolean JPA = isPresent("jakarta.persistence.EntityManager")
            && isPresent("org.springframework.orm.jpa.EntityManagerHolder");
    private static final boolean HIBERNATE = JPA && isPresent("org.hibernate.Transaction");

    private JpaTransactions() {}

    static void rollBack(List<Object> resources) {
        if (JPA) {
            Jpa.rollBack(resources);
        }
    }

    /** Runs a step during Hibernate's commit, after its flush. If the step throws, Hibernate rolls back. */
    static void afterFlush(List<Object> resources, Runnable step) {
        if (HIBERNATE) {
            AfterFlush.registerWithEach(resources, step);
        }
    }

    private static boolean isPresent(String name) {
        return ClassUtils.isPresent(name, JpaTransactions.class.getClassLoader());
    }

    private static final class Jpa {

        static List<EntityManager> inTransaction(List<Object> resources) {
            return resources.stream()
                    .filter(EntityManagerHolder.class::isInstance)
                    .map(holder -> ((EntityManagerHolder) holder).getEntityManager())
                    .filter(entities -> entities.getTransaction().isActive())
                    .toList();
        }

        static void rollBack(List<Object> resources) {
            for (EntityManager entities : inTransaction(resources)) {
                entities.getTransaction().rollback();
                // One that lasts for a whole web request would write the pending changes in its next transaction.
                entities.clear();
            }
        }

        private Jpa() {}
    }

    /** Hibernate calls its synchronizations in order, after its flush and its own final writes. */
    record AfterFlush(Runnable step) implements Synchronization {

        static void register(EntityManager entities, Runnable step) {
            ((Transaction) entities.getTransaction()).registerSynchronization(new AfterFlush(step));
        }

        private static void registerWithEach(List<Object> resources, Runnable step) {
            Jpa.inTransaction(resources).stream()
                    .filter(entities -> entities.getTransaction() instanceof Transaction)
                    .forEach(entities -> register(entities, step));
        }

        @Override
        public void beforeCompletion() {
            step.run();
        }

        @Override
        public void afterCompletion(int status) {}
    }
}
