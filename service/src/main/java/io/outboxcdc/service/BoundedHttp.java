package io.outboxcdc.service;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpTimeoutException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;

/** An HTTP/1.1 client whose timeout covers the response body. The JDK's own timeout ends with the headers. Thread-safe. */
public final class BoundedHttp {
    /** By URL scheme. */
    private static final Map<String, HttpClient> CLIENTS = new ConcurrentHashMap<>();

    private BoundedHttp() {}

    /**
     * Sends a request.
     *
     * @throws IOException also on a timeout or an interrupt; the thread stays interrupted
     */
    public static <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> body, Duration timeout)
            throws IOException {
        CompletableFuture<HttpResponse<T>> response = CLIENTS.computeIfAbsent(
                        request.uri().getScheme(), BoundedHttp::client)
                .sendAsync(request, body);
        try {
            return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            response.cancel(true);
            throw new HttpTimeoutException("timed out after " + timeout.toSeconds() + " s");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } catch (InterruptedException e) {
            response.cancel(true);
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /** Ends the clients' threads, for which an exiting JVM would wait 300 ms. Running requests complete, and later ones reconnect. */
    public static void release() {
        CLIENTS.values().forEach(HttpClient::shutdown);
        CLIENTS.clear();
    }

    private static HttpClient client(String scheme) {
        // The JDK's default sends "Upgrade: h2c" over http://, and some servers then drop the request body.
        HttpClient.Builder client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(Duration.ofSeconds(5));
        if (scheme.equals("http")) {
            client.sslContext(withoutTrust()).sslParameters(new SSLParameters());
        }
        return client.build();
    }

    /** A client needs a TLS context even if it never uses it, and the default one parses every trusted certificate. */
    private static SSLContext withoutTrust() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[0], new TrustManager[0], null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This Java has no TLS", e);
        }
    }
}
