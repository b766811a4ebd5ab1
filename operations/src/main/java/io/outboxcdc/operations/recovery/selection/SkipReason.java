package io.outboxcdc.operations.recovery.selection;

/** Why a recovery does not publish a row that it has compared. */
public enum SkipReason {
    /** Its topic has its record. */
    RECORD,
    /** It has an unresolved dead letter, and is left to a redrive. */
    DEAD_LETTER,
    /** An operator has discarded its dead letter. */
    DISCARDED,
    /** It waits for an earlier dead letter, and the connector releases it. */
    HELD,
    /** The audit has found its record. */
    VERIFIED,
    /** The connector delivered its transaction, and Kafka has since expired or compacted the record. */
    PASSED,
    /** The slot keeps its position, and delivers it. */
    IN_SLOT,
    /** An operator has accepted its absence. */
    ACCEPTED,
    /** The audit has an open finding for it, which is left to the operator. */
    OPEN_FINDING,
    /** It may or may not have been delivered, and the operator has chosen to skip such rows. */
    UNCERTAIN
}
