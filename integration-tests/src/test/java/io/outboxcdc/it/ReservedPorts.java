package io.outboxcdc.it;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Ports for PostgreSQL servers of tests. A server binds its port seconds after the choice, and whoever answers there is taken for it:
 * the server of another test, if that has chosen the same. So the UDP port of that number is held until this JVM ends, which all
 * processes of the machine see. Thread-safe.
 */
public final class ReservedPorts {

    /** Below those of the local stack, and those that the system gives out. */
    private static final int LOWEST = 10_000;

    private static final int BEYOND = 15_000;
    private static final int ATTEMPTS = 1_000;
    private static final List<DatagramSocket> HELD = new ArrayList<>();

    private ReservedPorts() {}

    /**
     * A TCP port that is free, and that no other test is given.
     *
     * @throws IllegalStateException when there is none
     */
    public static synchronized int next() {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        IOException taken = null;
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            int port = ThreadLocalRandom.current().nextInt(LOWEST, BEYOND);
            try {
                HELD.add(new DatagramSocket(port, loopback));
                new ServerSocket(port, 1, loopback).close();
                return port;
            } catch (IOException e) {
                taken = e;
            }
        }
        throw new IllegalStateException("No free port from %d to below %d.".formatted(LOWEST, BEYOND), taken);
    }
}
