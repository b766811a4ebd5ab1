package io.outboxcdc.router.internal.link;

import io.outboxcdc.router.internal.smt.model.DeadLetterReason;

/** A transform, converter or schema registry rejected one record. It quotes no value, and so has no cause. */
public final class RejectedException extends Exception {

    private static final long serialVersionUID = 1L;

    /** What the error tells about other events. */
    public enum Scope {
        /** It concerns this record's size or schema. */
        RECORD,
        /** The transform or converter does not accept the record's data type. */
        TYPE,
        UNKNOWN
    }

    public final DeadLetterReason reason;
    public final String why;
    public final Scope scope;

    public RejectedException(DeadLetterReason reason, Scope scope, String why) {
        super(why, null, false, false);
        this.reason = reason;
        this.scope = scope;
        this.why = why;
    }
}
