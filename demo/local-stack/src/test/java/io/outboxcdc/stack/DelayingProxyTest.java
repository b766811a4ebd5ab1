package io.outboxcdc.stack;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Random;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DelayingProxyTest {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void delaysAnOpenConnectionAndDeliversWhatWasSentBeforeItsEnd() throws IOException {
        byte[] response = new byte[500_000];
        new Random(1).nextBytes(response);
        Duration roundTrip = Duration.ofMillis(100);
        try (DelayingProxy proxy = new DelayingProxy();
                ServerSocket listener = new ServerSocket(0, 0, LOOPBACK);
                Socket client = new Socket(LOOPBACK, proxy.forward(listener.getLocalPort()))) {
            long start;
            try (Socket server = listener.accept()) {
                proxy.setRoundTrip(roundTrip);
                start = System.nanoTime();
                client.getOutputStream().write(7);
                assertThat(server.getInputStream().read()).isEqualTo(7);
                server.getOutputStream().write(response);
            }

            assertThat(client.getInputStream().readAllBytes()).isEqualTo(response);
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(roundTrip);
        }
    }

    @Test
    void holdsDataBackAndThenDeliversItWhole() throws IOException {
        Duration time = Duration.ofMillis(100);
        try (DelayingProxy proxy = new DelayingProxy();
                ServerSocket listener = new ServerSocket(0, 0, LOOPBACK);
                Socket client = new Socket(LOOPBACK, proxy.forward(listener.getLocalPort()));
                Socket server = listener.accept()) {
            long start = System.nanoTime();
            proxy.splitWrites();
            proxy.hold(time);

            client.getOutputStream().write(new byte[] {1, 2, 3});

            assertThat(server.getInputStream().readNBytes(3)).containsExactly(1, 2, 3);
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(time);
        }
    }

    @Test
    void aSilencedConnectionPassesNeitherDataNorItsEndWhileANewOneWorks() throws IOException {
        try (DelayingProxy proxy = new DelayingProxy();
                ServerSocket listener = new ServerSocket(0, 0, LOOPBACK)) {
            int port = proxy.forward(listener.getLocalPort());
            try (Socket client = new Socket(LOOPBACK, port);
                    Socket server = listener.accept()) {
                proxy.silenceConnections();
                client.getOutputStream().write(7);
                client.shutdownOutput();

                server.setSoTimeout(200);
                assertThatThrownBy(server.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
            }

            try (Socket client = new Socket(LOOPBACK, port);
                    Socket server = listener.accept()) {
                client.getOutputStream().write(8);
                assertThat(server.getInputStream().read()).isEqualTo(8);
            }
        }
    }
}
