package io.outboxcdc.stack;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;

/**
 * Forwards loopback ports, and delays each direction by half a round trip. As on a network, data in transit does not hold up the data
 * after it. A connection ends when either side closes it. Thread-safe.
 */
public final class DelayingProxy implements AutoCloseable {

    private static final int CHUNK_BYTES = 64 * 1024;
    private static final int CHUNKS_IN_TRANSIT = 1024;

    /** The pause between socket reads, which batches small messages. Each would otherwise wake two threads. */
    private static final long READ_INTERVAL_NANOS = 200_000;

    /** An empty chunk ends the stream. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Chunk(byte[] bytes, long dueNanos) {}

    private final Set<Closeable> sockets = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newCachedThreadPool(work -> {
        Thread thread = new Thread(work, "delaying-proxy");
        thread.setDaemon(true);
        return thread;
    });
    private volatile long oneWayNanos;

    /** Applies to open connections too. The initial value is zero. */
    public void setRoundTrip(Duration roundTrip) {
        oneWayNanos = roundTrip.toNanos() / 2;
    }

    /** Returns a new loopback port that leads to {@code port}, on which nothing needs to listen yet. */
    public int forward(int port) {
        try {
            ServerSocket entry = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
            sockets.add(entry);
            threads.execute(() -> accept(entry, port));
            return entry.getLocalPort();
        } catch (IOException e) {
            throw new StackException("The proxy for port " + port + " cannot listen: " + e.getMessage(), e);
        }
    }

    /** The address that reaches a server on the loopback interface through this proxy, with the same login. */
    public PostgresAddress forward(PostgresAddress local) {
        return new PostgresAddress(
                local.host(), forward(local.port()), local.database(), local.user(), local.password());
    }

    private void accept(ServerSocket entry, int port) {
        try {
            while (true) {
                connect(entry.accept(), port);
            }
        } catch (IOException closed) {
            release(entry);
        }
    }

    private void connect(Socket client, int port) {
        Socket server = new Socket();
        sockets.addAll(Set.of(client, server));
        try {
            server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            copy(client, server);
            copy(server, client);
        } catch (IOException | RejectedExecutionException unavailable) {
            release(client, server);
        }
    }

    private void copy(Socket from, Socket to) throws IOException {
        to.setTcpNoDelay(true);
        BlockingQueue<Chunk> transit = new ArrayBlockingQueue<>(CHUNKS_IN_TRANSIT);
        Future<?> reader = threads.submit(() -> {
            read(from, transit);
            return true;
        });
        threads.execute(() -> {
            write(transit, to);
            reader.cancel(true);
            release(from, to);
        });
    }

    private void read(Socket from, BlockingQueue<Chunk> transit) throws InterruptedException {
        byte[] buffer = new byte[CHUNK_BYTES];
        long previous = System.nanoTime();
        try {
            for (int length; (length = from.getInputStream().read(buffer)) > 0; ) {
                long now = System.nanoTime();
                transit.put(new Chunk(Arrays.copyOf(buffer, length), now + oneWayNanos));
                if (length < CHUNK_BYTES && now - previous < READ_INTERVAL_NANOS) {
                    LockSupport.parkNanos(READ_INTERVAL_NANOS);
                }
                previous = System.nanoTime();
            }
        } catch (IOException reset) {
            // Treat a reset as the end of the stream. The queued chunks are still forwarded.
        }
        transit.put(new Chunk(new byte[0], 0));
    }

    private static void write(BlockingQueue<Chunk> transit, Socket to) {
        try {
            for (Chunk chunk = transit.take(); chunk.bytes.length > 0; chunk = transit.take()) {
                while (chunk.dueNanos - System.nanoTime() > 0 && !to.isClosed()) {
                    LockSupport.parkNanos(chunk.dueNanos - System.nanoTime());
                }
                to.getOutputStream().write(chunk.bytes);
            }
        } catch (IOException closed) {
            // The caller closes the other side.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void release(Closeable... finished) {
        for (Closeable socket : finished) {
            sockets.remove(socket);
            try {
                socket.close();
            } catch (IOException e) {
                // The socket is unusable either way.
            }
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        sockets.forEach(this::release);
    }
}
