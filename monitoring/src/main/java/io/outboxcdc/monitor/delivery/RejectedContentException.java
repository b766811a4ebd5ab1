package io.outboxcdc.monitor.delivery;

import java.io.IOException;

/** A receiver works, but does not take this message. */
public final class RejectedContentException extends IOException {
    private static final long serialVersionUID = 1L;

    public RejectedContentException(String message) {
        super(message);
    }
}
