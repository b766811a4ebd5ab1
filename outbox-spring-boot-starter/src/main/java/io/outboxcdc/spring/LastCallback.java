package io.outboxcdc.spring;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs a step after the current transaction and the application's callbacks, but before Spring returns the connection. */
final class LastCallback implements TransactionSynchronization {

    private final Runnable step;
    private boolean replaced;

    private LastCallback(Runnable step) {
        this.step = step;
    }

    static void register(Runnable step) {
        TransactionSynchronizationManager.registerSynchronization(new LastCallback(step));
    }

    /** Registers again, because callbacks without an order run in the order of their registration. */
    @Override
    public void beforeCompletion() {
        register(step);
        replaced = true;
    }

    @Override
    public void afterCompletion(int status) {
        if (!replaced) {
            step.run();
        }
    }
}
