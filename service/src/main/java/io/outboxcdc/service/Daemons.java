package io.outboxcdc.service;

import java.util.concurrent.ThreadFactory;

/** Creates threads that do not keep the JVM alive. */
public final class Daemons {
    private Daemons() {}

    public static ThreadFactory named(String name) {
        return Thread.ofPlatform().daemon().name(name).factory();
    }
}
