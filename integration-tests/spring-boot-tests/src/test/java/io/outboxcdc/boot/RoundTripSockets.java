package io.outboxcdc.boot;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import javax.net.SocketFactory;

/** A {@code socketFactory} for the PostgreSQL driver that counts, and can delay, each change from writing to reading. */
public final class RoundTripSockets extends SocketFactory {

    private static final ThreadLocal<Integer> COUNT = ThreadLocal.withInitial(() -> 0);

    private final Duration delay;

    public RoundTripSockets(String delay) {
        this.delay = Duration.parse(delay);
    }

    static String url(String url, Duration delay) {
        return url + "&socketFactory=" + RoundTripSockets.class.getName() + "&socketFactoryArg=" + delay;
    }

    static int countOfThisThread() {
        return COUNT.get();
    }

    @Override
    public Socket createSocket() {
        return new Socket() {
            private boolean written;

            @Override
            public OutputStream getOutputStream() throws IOException {
                return new FilterOutputStream(super.getOutputStream()) {
                    @Override
                    public void write(byte[] bytes, int offset, int length) throws IOException {
                        written = true;
                        out.write(bytes, offset, length);
                    }
                };
            }

            @Override
            public InputStream getInputStream() throws IOException {
                return new FilterInputStream(super.getInputStream()) {
                    @Override
                    public int read(byte[] bytes, int offset, int length) throws IOException {
                        int read = in.read(bytes, offset, length);
                        if (written) {
                            written = false;
                            COUNT.set(COUNT.get() + 1);
                            LockSupport.parkNanos(delay.toNanos());
                        }
                        return read;
                    }
                };
            }
        };
    }

    @Override
    public Socket createSocket(String host, int port) {
        throw new UnsupportedOperationException("The driver connects its sockets itself.");
    }

    @Override
    public Socket createSocket(InetAddress host, int port) {
        throw new UnsupportedOperationException("The driver connects its sockets itself.");
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) {
        throw new UnsupportedOperationException("The driver connects its sockets itself.");
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) {
        throw new UnsupportedOperationException("The driver connects its sockets itself.");
    }
}
