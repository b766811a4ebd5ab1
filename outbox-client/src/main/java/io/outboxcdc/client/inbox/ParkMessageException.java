package io.outboxcdc.client.inbox;

/**
 * Thrown by a handler to park a message at once, regardless of the {@link RetryPolicy}. The effect is rolled back, and
 * the key is blocked until an operator retries or discards the message.
 */
public final class ParkMessageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The reason is stored in {@code last_error}. */
    public ParkMessageException(String reason) {
        super(reason);
    }
}
