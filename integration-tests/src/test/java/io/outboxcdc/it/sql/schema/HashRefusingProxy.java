package io.outboxcdc.it.sql.schema;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.function.UnaryOperator;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/** Stands before a test server, and turns each statement that sets a hashed password into an error. */
final class HashRefusingProxy implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());

    HashRefusingProxy(int serverPort) throws IOException {
        Thread.startVirtualThread(() -> {
            try {
                while (true) {
                    Socket client = listener.accept();
                    Socket server = new Socket(listener.getInetAddress(), serverPort);
                    forward(client, server, sent -> sent.replaceAll("PASSWORD(?= '(SCRAM-SHA-256|md5))", "NOHASHES"));
                    forward(server, client, UnaryOperator.identity());
                }
            } catch (IOException closed) {
                // The test has ended.
            }
        });
    }

    int port() {
        return listener.getLocalPort();
    }

    private static void forward(Socket from, Socket to, UnaryOperator<String> change) throws IOException {
        to.setTcpNoDelay(true);
        Thread.startVirtualThread(() -> {
            try (from;
                    to) {
                byte[] buffer = new byte[65_536];
                int length;
                while ((length = from.getInputStream().read(buffer)) >= 0) {
                    String text = new String(buffer, 0, length, ISO_8859_1);
                    to.getOutputStream().write(change.apply(text).getBytes(ISO_8859_1));
                }
            } catch (IOException closed) {
                // The other direction has closed both sockets.
            }
        });
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
