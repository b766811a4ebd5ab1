package io.outboxcdc.router.internal.smt.json;

/** A document that no Connect schema represents exactly. The message is a clause for the dead letter, and quotes no value. */
public final class NotExpressibleException extends Exception {

    private static final long serialVersionUID = 1L;

    public final String why;

    NotExpressibleException(String why) {
        super(why, null, false, false);
        this.why = why;
    }
}
