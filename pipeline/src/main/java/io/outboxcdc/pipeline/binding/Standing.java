package io.outboxcdc.pipeline.binding;

/** How well the evidence shows that a connector reads a slot of this database, from best to worst. Immutable. */
public enum Standing {
    /** The user named it, or evidence binds it to the slot. */
    CONFIRMED,
    /** Its receipt or its name goes with an installed pipeline, and nothing points to another connector or server. */
    PROVISIONAL,
    /** It is the only match, but this server does not explain its offset: either the server was restored, or it is a copy. */
    OFFSET_MISMATCH,
    /** Only names match, or another connector matches as well. */
    AMBIGUOUS,
    /** The database has neither its slot nor its publication. */
    NAMES_ABSENT,
    /** It reads another database, or another connector reads the slot. */
    FOREIGN
}
