package io.outboxcdc.it.faults;

import io.outboxcdc.stack.DelayingProxy;
import io.outboxcdc.stack.PostgresAddress;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;

/** The network between a client and PostgreSQL, which a test can hurt. A port of this machine stands for the server. */
record Wire(DelayingProxy proxy, int port) implements AutoCloseable {

    static Wire to(PostgresAddress server) {
        DelayingProxy proxy = new DelayingProxy();
        proxy.splitWrites();
        return new Wire(proxy, proxy.forward(server.port()));
    }

    /** As a firewall that has forgotten its connections. */
    void forgetConnections() {
        requireConnections();
        proxy.silenceConnections();
    }

    /** Both ends of each connection get a reset (RST). New ones pass. */
    void resetConnections() throws IOException {
        List<Socket> sockets = requireConnections();
        for (Socket socket : sockets) {
            try {
                socket.setSoLinger(true, 0);
            } catch (SocketException e) {
                // It is closed already.
            }
        }
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    /** Without one the fault would hurt nobody, and prove nothing. */
    private List<Socket> requireConnections() {
        List<Socket> sockets = proxy.connections();
        if (sockets.isEmpty()) {
            throw new IllegalStateException("Nobody is connected through this wire.");
        }
        return sockets;
    }

    /** Nothing passes for a while, and then all that waits does, as when lost packets are sent again. */
    void hold(Duration time) throws InterruptedException {
        proxy.hold(time);
        Thread.sleep(time.toMillis());
    }

    @Override
    public void close() {
        proxy.close();
    }
}
