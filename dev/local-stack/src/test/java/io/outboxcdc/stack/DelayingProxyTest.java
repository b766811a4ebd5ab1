package io.outboxcdc.stack;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Random;

import static org.assertj.core.api.Assertions.assertThat;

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
}
