package io.outboxcdc.service;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManagerFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Plain HTTP has a client that trusts no certificate, which must never serve HTTPS. */
class BoundedHttpTest {

    private static final String PASSWORD = "changeit";
    private static final InetSocketAddress LOOPBACK = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    @Test
    void httpsTrustsWhatTheJvmTrusts(@TempDir Path folder) throws Exception {
        SSLContext usual = SSLContext.getDefault();
        SSLContext selfSigned = selfSigned(folder.resolve("keys.p12"));
        HttpServer plain = HttpServer.create(LOOPBACK, 0);
        HttpsServer secure = HttpsServer.create(LOOPBACK, 0);
        secure.setHttpsConfigurator(new HttpsConfigurator(selfSigned));
        plain.start();
        secure.start();
        try {
            assertThatThrownBy(() -> status("https", secure)).isInstanceOf(SSLHandshakeException.class);

            SSLContext.setDefault(selfSigned);
            BoundedHttp.release();

            assertThat(status("http", plain)).isEqualTo(404);
            assertThat(status("https", secure)).isEqualTo(404);
        } finally {
            SSLContext.setDefault(usual);
            BoundedHttp.release();
            plain.stop(0);
            secure.stop(0);
        }
    }

    private static int status(String scheme, HttpServer server) throws IOException {
        URI url = URI.create(scheme + "://localhost:" + server.getAddress().getPort());
        return BoundedHttp.send(HttpRequest.newBuilder(url).build(), BodyHandlers.discarding(), Duration.ofMinutes(1))
                .statusCode();
    }

    private static SSLContext selfSigned(Path file) throws Exception {
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool"));
        command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-dname", "CN=localhost", "-storepass", PASSWORD));
        command.addAll(List.of("-keystore", file.toString()));
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
        KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, PASSWORD.toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }
}
