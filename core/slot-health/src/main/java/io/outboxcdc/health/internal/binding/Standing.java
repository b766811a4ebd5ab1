package io.outboxcdc.health.internal.binding;

/** Whether a connector reads a slot of this database. {@link Certainty} says what that permits. */
public enum Standing {
    /** The user named it, or evidence binds it to the slot. */
    CONFIRMED,
    /** It has the name that goes with an installed pipeline, and nothing points to another connector or server. */
    PROVISIONAL,
    /** It is the only match, but this server does not explain its offset: either the server was restored, or it is a copy. */
    DOUBTFUL,
    /** Only names match, or another connector matches as well. */
    UNCONFIRMED,
    /** The database has neither its slot nor its publication. */
    UNRELATED,
    /** It reads another database, or another connector reads the slot. */
    FOREIGN
}
