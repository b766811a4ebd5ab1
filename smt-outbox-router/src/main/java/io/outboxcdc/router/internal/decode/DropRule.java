package io.outboxcdc.router.internal.decode;

/** Why a change of the outbox table is no event and no fault either. */
public enum DropRule {
    UPDATE,
    DELETE,
    TRUNCATE,
    TOMBSTONE,
    SNAPSHOT
}
