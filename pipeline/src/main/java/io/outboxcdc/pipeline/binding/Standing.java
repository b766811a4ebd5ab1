package io.outboxcdc.pipeline.binding;

/** Whether a connector reads a slot of this database, from best to worst, and what that permits. */
public enum Standing {
    /** The user named it, or the worker, its address or the slot's receipt confirms it. */
    OURS,
    /** It is the only match, and has yet to deliver. Each search decides again. */
    ASSUMED,
    /** It is the only match, but the database or its offset was not read. Only an operator may change it. */
    UNCHECKED,
    /** Connect did not answer, so the name is a guess. */
    GUESSED,
    /** It may be another server's. A command that only reads it warns. */
    DOUBTFUL,
    /** It is another database's, or one of several without a default. */
    FOREIGN;

    public boolean permits(Access access) {
        Standing worst = switch (access) {
            case READ -> DOUBTFUL;
            case CHANGE -> UNCHECKED;
            case UNATTENDED -> ASSUMED;
        };
        return compareTo(worst) <= 0;
    }
}
