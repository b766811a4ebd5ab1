package io.outboxcdc.it;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** A local port that forwards each connection to another one after a delay. */
final class SlowProxy implements AutoCloseable {

    private final ServerSocket entry = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();

    SlowProxy(int port, Duration delay) throws IOException {
        Executor later = CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS, threads);
        threads.execute(() -> {
            try {
                while (true) {
                    Socket client = entry.accept();
                    Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
                    later.execute(() -> copy(client, server));
                    later.execute(() -> copy(server, client));
                }
            } catch (IOException closed) {
                threads.shutdown();
            }
        });
    }

    String address() {
        return "127.0.0.1:" + entry.getLocalPort();
    }

    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException closed) {
            // Either side may close first.
        }
    }

    @Override
    public void close() throws IOException {
        entry.close();
    }
}
