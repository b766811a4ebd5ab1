package io.outboxcdc.router;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.outboxcdc.router.internal.connector.output.Stage;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A TLS handshake with a schema registry fails in an outage as well as with wrong settings. */
class RegistryHandshakeTest {

    private static final String PASSWORD = "secret";
    private static KeyManager[] keys = {};

    /** Confluent's client uses a URL connection. */
    enum Client {
        APICURIO,
        URL_CONNECTION
    }

    private final AtomicInteger waits = new AtomicInteger();

    @BeforeAll
    static void createSelfSignedCertificate(@TempDir Path folder) throws Exception {
        Path store = folder.resolve("keys.p12");
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool"));
        command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-dname", "CN=localhost", "-storepass", PASSWORD));
        command.addAll(List.of("-keystore", store.toString()));
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
        KeyManagerFactory factory = KeyManagerFactory.getInstance("PKIX");
        factory.init(KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
        keys = factory.getKeyManagers();
    }

    @ParameterizedTest
    @CsvSource({"APICURIO, false", "APICURIO, true", "URL_CONNECTION, false", "URL_CONNECTION, true"})
    void aBalancerWithoutABackendIsAnOutage(Client client, boolean reset) throws IOException {
        try (ServerSocket balancer = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            new Thread(() -> closeConnections(balancer, reset)).start();

            assertThatThrownBy(() -> send(client, balancer.getLocalPort())).hasMessageContaining("OUTPUT_UNAVAILABLE");
            assertThat(waits).hasValue(5);
        }
    }

    @ParameterizedTest
    @EnumSource
    void anUntrustedCertificateFailsTheTask(Client client) throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys, null, null);
        HttpsServer registry = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        registry.setHttpsConfigurator(new HttpsConfigurator(tls));
        registry.start();
        try {
            assertThatThrownBy(() -> send(client, registry.getAddress().getPort()))
                    .hasMessageContaining("OUTPUT_MISCONFIGURED");
            assertThat(waits).hasValue(0);
        } finally {
            registry.stop(0);
        }
    }

    /** The task is stopped during its fifth wait. */
    private void send(Client client, int port) {
        String url = "https://localhost:" + port + "/apis/registry/v2";
        ChainUnderTest chain = ChainUnderTest.expanding();
        chain.outage = delay -> waits.incrementAndGet() < 5;
        if (client == Client.APICURIO) {
            chain.value(ChainUnderTest.apicurio("AvroConverter", url));
        } else {
            chain.then(new Stage("transforms.lookup", false, record -> request(url, record), () -> {}));
        }
        ChainUnderTest.send(chain.build(), ChainUnderTest.PAYLOAD);
    }

    private static <T> T request(String url, T result) {
        try {
            URI.create(url).toURL().openStream().close();
            return result;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void closeConnections(ServerSocket balancer, boolean reset) {
        while (!balancer.isClosed()) {
            try (Socket client = balancer.accept()) {
                // Unread data makes the close a reset.
                int read = client.getInputStream().read(new byte[reset ? 1 : 16_384]);
                client.setSoLinger(reset && read > 0, 0);
            } catch (IOException closed) {
                // The client or the test has ended.
            }
        }
    }
}
