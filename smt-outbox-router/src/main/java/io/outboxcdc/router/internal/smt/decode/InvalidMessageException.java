package io.outboxcdc.router.internal.smt.decode;

/** A logical message that cannot be read as an outbox row. The reason is a clause for the dead letter, and quotes no value. */
final class InvalidMessageException extends Exception {

    private static final long serialVersionUID = 1L;

    final String why;

    InvalidMessageException(String why) {
        super(why, null, false, false);
        this.why = why;
    }
}
