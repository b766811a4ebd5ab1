package io.outboxcdc.stack;

import io.outboxcdc.service.Daemons;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;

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
    private final Set<Closeable> silenced = ConcurrentHashMap.newKeySet();
    private final Map<Integer, Set<Socket>> byClientPort = new ConcurrentHashMap<>();
    private final Map<Socket, OutputStream> filtered = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(Daemons.named("delaying-proxy"));
    private volatile long oneWayNanos;
    private volatile long heldUntilNanos = System.nanoTime();
    private volatile long nanosPerByte;
    private volatile boolean splitsWrites;

    /** Applies to open connections too. The initial value is zero. */
    public void setRoundTrip(Duration roundTrip) {
        oneWayNanos = roundTrip.toNanos() / 2;
    }

    /** Limits the rate in each direction of each connection. The initial value, zero, sets no limit. */
    public void setTimePerByte(Duration time) {
        nanosPerByte = time.toNanos();
    }

    /** Returns a new loopback port that leads to {@code port}, on which nothing needs to listen yet. */
    public int forward(int port) {
        return forward(() -> port);
    }

    /** Like {@link #forward(int)}, but asks for the target port at each new connection. */
    public int forward(IntSupplier port) {
        try {
            ServerSocket entry = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
            sockets.add(entry);
            threads.execute(() -> accept(entry, port));
            return entry.getLocalPort();
        } catch (IOException e) {
            throw new StackException("The proxy for port " + port.getAsInt() + " cannot listen: " + e.getMessage(), e);
        }
    }

    /** The address that reaches a server on the loopback interface through this proxy, with the same login. */
    public PostgresAddress forward(PostgresAddress local) {
        return new PostgresAddress(
                local.host(), forward(local.port()), local.database(), local.user(), local.password());
    }

    /** Both sockets of each open connection. Closing one ends its connection. */
    public List<Socket> connections() {
        return sockets.stream()
                .filter(Socket.class::isInstance)
                .map(Socket.class::cast)
                .toList();
    }

    /** Passes no more data on the open connections, and tells neither end. New connections work. */
    public void silenceConnections() {
        silenced.addAll(connections());
    }

    /** Like {@link #silenceConnections}, for the one connection that the server knows by this client port. */
    public void silenceConnectionFrom(int clientPort) {
        silenced.addAll(byClientPort.getOrDefault(clientPort, Set.of()));
    }

    /** Passes what the server sends on the connection with this client port through a filter, which may block. */
    public void filterRepliesTo(int clientPort, UnaryOperator<OutputStream> filter) throws IOException {
        for (Socket socket : byClientPort.getOrDefault(clientPort, Set.of())) {
            if (socket.getLocalPort() != clientPort) {
                filtered.put(socket, filter.apply(socket.getOutputStream()));
            }
        }
    }

    /** Passes no data for this time, and then all that waits. */
    public void hold(Duration time) {
        heldUntilNanos = System.nanoTime() + time.toNanos();
    }

    /** Writes each chunk in two halves from now on, so that a fault can come in the middle of a message. */
    public void splitWrites() {
        splitsWrites = true;
    }

    private void accept(ServerSocket entry, IntSupplier port) {
        try {
            while (true) {
                connect(entry.accept(), port);
            }
        } catch (IOException closed) {
            release(entry);
        }
    }

    private void connect(Socket client, IntSupplier port) {
        Socket server = new Socket();
        sockets.addAll(Set.of(client, server));
        try {
            server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port.getAsInt()));
            byClientPort.put(server.getLocalPort(), Set.of(client, server));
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
            if (!silenced.contains(to)) {
                release(from, to);
            }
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

    private void write(BlockingQueue<Chunk> transit, Socket to) {
        try {
            for (Chunk chunk = transit.take(); chunk.bytes.length > 0; chunk = transit.take()) {
                int half = splitsWrites ? chunk.bytes.length / 2 : 0;
                pass(chunk, 0, half, to);
                pass(chunk, half, chunk.bytes.length, to);
            }
        } catch (IOException closed) {
            // The caller closes the other side, unless the connection is silenced.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void pass(Chunk chunk, int begin, int end, Socket to) throws IOException {
        for (long wait; (wait = nanosUntilDue(chunk)) > 0 && !to.isClosed(); ) {
            LockSupport.parkNanos(wait);
        }
        LockSupport.parkNanos((end - begin) * nanosPerByte);
        if (silenced.contains(to)) {
            throw new IOException("The connection is silenced.");
        }
        filtered.getOrDefault(to, to.getOutputStream()).write(chunk.bytes, begin, end - begin);
    }

    private long nanosUntilDue(Chunk chunk) {
        long now = System.nanoTime();
        return Math.max(chunk.dueNanos - now, heldUntilNanos - now);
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
