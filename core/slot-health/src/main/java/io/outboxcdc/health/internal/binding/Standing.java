package io.outboxcdc.health.internal.binding;

/** How certain it is that a connector reads a slot of this database. */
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
    FOREIGN;

    /** Whether the monitor watches the connector, and acts on it. */
    public boolean isWatched() {
        return this == CONFIRMED || this == PROVISIONAL;
    }

    /** Whether a command may change the connector. An operator who repairs a restored server needs that. */
    public boolean allowsCommands() {
        return isWatched() || this == DOUBTFUL;
    }
}
