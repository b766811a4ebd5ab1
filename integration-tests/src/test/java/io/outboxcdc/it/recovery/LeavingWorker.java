package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.ConnectProxy;

import java.io.IOException;
import java.net.URI;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A proxy for Connect that simulates a worker's departure at the first resume request. That request fails, and stopped connectors
 * are reported as unassigned until {@link #rejoin}.
 */
final class LeavingWorker implements AutoCloseable {
    private final AtomicBoolean hasLeft = new AtomicBoolean();
    private final ConnectProxy proxy;
    private volatile boolean absent;

    LeavingWorker(URI worker) throws IOException {
        proxy = new ConnectProxy(
                worker, this::admits, body -> absent ? body.replace("\"STOPPED\"", "\"UNASSIGNED\"") : body);
    }

    String url() {
        return proxy.url();
    }

    void rejoin() {
        absent = false;
    }

    @Override
    public void close() {
        proxy.close();
    }

    private boolean admits(String path) {
        if (path.endsWith("/resume") && !hasLeft.getAndSet(true)) {
            absent = true;
            return false;
        }
        return true;
    }
}
