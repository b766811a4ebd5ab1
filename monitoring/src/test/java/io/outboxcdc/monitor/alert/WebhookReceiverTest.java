package io.outboxcdc.monitor.alert;

import com.sun.net.httpserver.HttpServer;
import io.outboxcdc.health.alert.AlertRule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import static org.assertj.core.api.Assertions.assertThatCode;

class WebhookReceiverTest {

    /** A timeout would resend an alert that the receiver has already accepted. */
    @Test
    @Tag("ci")
    void aSlowWebhookThatSpeaksOnlyHttp11ReceivesTheAlert() throws IOException {
        CountDownLatch ended = new CountDownLatch(1);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                var _ = ended.await(6, TimeUnit.SECONDS);
                // Like servers that cannot handle an h2c upgrade.
                exchange.sendResponseHeaders(exchange.getRequestHeaders().containsKey("Upgrade") ? 400 : 204, -1);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        server.start();
        try {
            URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
            Alert alert = new Alert(AlertRule.DATABASE_UNREADABLE, Map.of(), "", "", Instant.EPOCH, Optional.empty());

            assertThatCode(() -> new WebhookReceiver(url, Links.NONE).send("", List.of(alert)))
                    .doesNotThrowAnyException();
        } finally {
            ended.countDown();
            server.stop(0);
        }
    }
}
