package io.outboxcdc.client.inbox;

/** The consumer is shutting down during a transaction. Its messages are redelivered, and no attempt is counted. */
final class ShutdownException extends RuntimeException {
    private static final long serialVersionUID = 1L;
}
