package io.outboxcdc.router.internal.connector.stream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.postgresql.core.PGStream;
import org.postgresql.util.HostSpec;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import javax.net.SocketFactory;

import static org.assertj.core.api.Assertions.assertThat;

class SocketWaitTest {

    private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final PGStream client = new PGStream(
            SocketFactory.getDefault(),
            new HostSpec(listener.getInetAddress().getHostAddress(), listener.getLocalPort()),
            0,
            8192);
    private final Socket server = listener.accept();
    private final SocketWait wait = new SocketWait(client);

    SocketWaitTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        client.close();
        server.close();
        listener.close();
    }

    @Test
    void waitingConsumesNothingAndLeavesNoTimeout() throws Exception {
        assertThat(wait.await()).as("silence").isTrue();
        assertThat(client.getNetworkTimeout()).isZero();

        server.getOutputStream().write(new byte[] {'d', 'C'});

        assertThat(wait.await()).as("a change").isTrue();
        assertThat(client.hasMessagePending()).isTrue();
        assertThat(client.receiveChar()).isEqualTo('d');
        assertThat(wait.await()).as("the end of the stream").isFalse();
        assertThat(client.getNetworkTimeout()).isZero();
    }

    @Test
    void aConnectionThatTheServerHasClosedCannotBeWaitedFor() throws Exception {
        server.close();

        assertThat(wait.await()).isFalse();
    }
}
