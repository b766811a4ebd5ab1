package io.outboxcdc.router.internal.connector.tuning;

import org.junit.jupiter.api.Test;
import org.postgresql.core.VisibleBufferedInputStream;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

import static org.assertj.core.api.Assertions.assertThat;

class SocketWaitTest {

    @Test
    void waitingConsumesNothingAndKeepsTheSocketsTimeout() throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket client = new Socket(listener.getInetAddress(), listener.getLocalPort());
                Socket server = listener.accept()) {
            client.setSoTimeout(30_000);
            VisibleBufferedInputStream buffer = new VisibleBufferedInputStream(client.getInputStream(), 8192);

            assertThat(SocketWait.await(client, buffer)).as("silence").isTrue();
            server.getOutputStream().write(new byte[] {'d', 'C'});
            assertThat(SocketWait.await(client, buffer)).as("a change").isTrue();
            assertThat(buffer.read()).isEqualTo('d');
            assertThat(SocketWait.await(client, buffer))
                    .as("the end of the stream")
                    .isFalse();
            assertThat(client.getSoTimeout()).isEqualTo(30_000);
        }
    }
}
