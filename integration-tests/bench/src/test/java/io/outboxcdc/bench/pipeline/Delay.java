package io.outboxcdc.bench.pipeline;

import io.outboxcdc.stack.DelayingProxy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;

/** Puts a distance between the worker or relay and the brokers. */
interface Delay extends AutoCloseable {

    /** Delays packets in a new network namespace, where that disturbs nothing else, and otherwise uses a proxy. */
    static Delay open() throws IOException, InterruptedException {
        boolean newNamespace = NetworkInterface.getByInetAddress(InetAddress.getLoopbackAddress()) == null;
        return newNamespace ? PacketDelay.start() : new Proxy(new DelayingProxy());
    }

    /** The address that reaches a loopback port with the delay. */
    String addressOf(int port);

    /** Applies to open connections too. */
    void setRoundTrip(Duration roundTrip);

    /** What is delayed, for the report. */
    String kind();

    @Override
    void close();

    /** Ends TCP at each side, so socket buffers limit nothing, and the rates are too high. */
    record Proxy(DelayingProxy proxy) implements Delay {

        static final String KIND = "proxy";

        @Override
        public String addressOf(int port) {
            return "127.0.0.1:" + proxy.forward(port);
        }

        @Override
        public void setRoundTrip(Duration roundTrip) {
            proxy.setRoundTrip(roundTrip);
        }

        @Override
        public String kind() {
            return KIND;
        }

        @Override
        public void close() {
            proxy.close();
        }
    }
}
