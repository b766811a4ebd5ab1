package io.outboxcdc.it.faults;

import io.outboxcdc.stack.DelayingProxy;
import io.outboxcdc.stack.PostgresAddress;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/** The address that clients know. The server behind it may change, as behind a name in DNS or a virtual IP. */
final class ServiceAddress implements AutoCloseable {

    private final DelayingProxy proxy = new DelayingProxy();
    private final AtomicInteger target = new AtomicInteger();
    private final int port = proxy.forward(target::get);

    /** One that leads to this port of the same machine. */
    static ServiceAddress leadingTo(int port) throws IOException {
        ServiceAddress address = new ServiceAddress();
        address.leadTo(port);
        return address;
    }

    /** As superuser. */
    PostgresAddress postgres() {
        return new PostgresAddress("127.0.0.1", port, "postgres", "postgres", "");
    }

    /** Leads new connections to another port, and ends those that there are. */
    void leadTo(int other) {
        target.set(other);
        try {
            for (Socket socket : proxy.connections()) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        proxy.close();
    }
}
