package io.outboxcdc.pipeline.connect;

import io.outboxcdc.pipeline.Problem;
import org.jspecify.annotations.Nullable;

import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** A request to Kafka Connect failed. The message names the worker, the request and the reason, and holds no secret. */
public final class ConnectRestException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;
    private final boolean absent;

    ConnectRestException(String message, int status, @Nullable Throwable cause) {
        super(message, cause);
        this.status = status;
        this.absent = false;
    }

    ConnectRestException(String message, int status, boolean absent) {
        super(message);
        this.status = status;
        this.absent = absent;
    }

    /** Whether Connect itself said that the resource does not exist. */
    boolean isAbsent() {
        return absent;
    }

    /** The HTTP status, or 0 if there was no response. */
    public int status() {
        return status;
    }

    public boolean isTimeout() {
        return getCause() instanceof HttpTimeoutException;
    }

    /** The failure as every program reports it. It has no steps unless the cause is known. */
    public Problem problem() {
        return Problem.error("KAFKA_CONNECT", "worker", String.valueOf(getMessage()), advice());
    }

    private Optional<String> advice() {
        // Connect gives a failed request between its workers no status of its own.
        if (String.valueOf(getMessage()).contains("trying to forward REST request")) {
            return Optional.of(ReportedState.CHECK_ADVERTISED);
        }
        return Optional.ofNullable(
                switch (getCause()) {
                    case HttpConnectTimeoutException _ -> "Check the worker's URL, and the network to it.";
                    case HttpTimeoutException _ ->
                        "Check the worker's log and the brokers, since a worker hangs without Kafka.";
                    case ConnectException failed when hasUnknownHost(failed) -> "Correct the host in the worker's URL.";
                    case ConnectException _ -> "Start the worker, or correct its URL.";
                    case SSLException _ ->
                        "Check the URL's scheme, and that Java's trust store has the worker's CA certificate.";
                    case null, default -> null;
                });
    }

    private static boolean hasUnknownHost(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(UnresolvedAddressException.class::isInstance);
    }

    /** Whether the leader may no longer write to its config topic. Only the message of {@code KafkaConfigBackingStore} shows this. */
    public boolean isLeaderFenced() {
        return String.valueOf(getMessage()).contains("to config topic");
    }
}
