package io.outboxcdc.client.inbox;

import java.util.Objects;

/** A handler threw, or its writes could not be committed. The message is the presumed cause. */
final class HandlerFailure extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean atCommit;
    private final boolean disconnected;

    HandlerFailure(Throwable cause, boolean atCommit, boolean disconnected) {
        // Without a fixed message, the constructor would call the cause's toString(), which is application code.
        super("A handler has failed.", cause);
        this.atCommit = atCommit;
        this.disconnected = disconnected;
    }

    Throwable reason() {
        return Objects.requireNonNull(getCause());
    }

    /** Whether the commit failed. Any message of the transaction can then be the cause, not only the last one. */
    boolean isAtCommit() {
        return atCommit;
    }

    /** Whether the connection was lost too, in which case the cause may be a database outage. */
    boolean isDisconnected() {
        return disconnected;
    }
}
