package io.outboxcdc.router.internal.connector;

import java.util.concurrent.ThreadFactory;

/** Creates the task's background threads, which must not keep the JVM running. */
public record DaemonThreads(String name) implements ThreadFactory {

    @Override
    public Thread newThread(Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }
}
