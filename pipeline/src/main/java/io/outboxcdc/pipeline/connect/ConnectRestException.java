package io.outboxcdc.pipeline.connect;

import org.jspecify.annotations.Nullable;

import java.net.http.HttpTimeoutException;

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

    /** Whether the leader may no longer write to its config topic. Only the message of {@code KafkaConfigBackingStore} shows this. */
    public boolean isLeaderFenced() {
        return String.valueOf(getMessage()).contains("to config topic");
    }
}
