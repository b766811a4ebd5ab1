package io.outboxcdc.spring;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Makes the current transaction's commit throw a failure that the application did not see. The failure can occur during the commit
 * itself, so it is checked at each of its stages: with the callbacks, after them, and after Hibernate's flush.
 */
record CommitVeto(RuntimeException failure) implements TransactionSynchronization {

    static void add(RuntimeException failure) {
        CommitVeto veto = new CommitVeto(failure);
        TransactionSynchronizationManager.registerSynchronization(veto);
        JpaTransactions.afterFlush(RollbackGuard.currentResources(), veto::raise);
    }

    /** Finds a veto that a before-commit callback has added, since Spring calls only the callbacks that it started with. */
    static void check() {
        for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
            if (each instanceof CommitVeto veto) {
                veto.raise();
            }
        }
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        raise();
    }

    private void raise() {
        throw failure;
    }
}
