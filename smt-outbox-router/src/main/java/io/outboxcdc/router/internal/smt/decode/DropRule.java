package io.outboxcdc.router.internal.smt.decode;

/** Why a change to the outbox table is dropped without a dead letter. */
public enum DropRule {
    UPDATE,
    DELETE,
    TRUNCATE,
    TOMBSTONE,
    SNAPSHOT
}
