package io.outboxcdc.operations.redrive;

/** What a redrive does with an event. All but the first two leave its letter unresolved. */
public enum RedriveOutcome {
    REDRIVE(""),
    /** Already in its topic, so the letter is only marked as resolved. */
    DELIVERED(""),
    OUT_OF_ORDER(
            "Later events of the aggregate were, or may have been, published. If consumers tolerate that, pass --out-of-order."),
    HELD_BACK("An earlier letter of the aggregate is unresolved. Resolve it first, or pass --out-of-order."),
    ROW_MISSING("The row is no longer in the outbox. If the letter came from this database, pass --rebuild."),
    LETTER_INCOMPLETE(
            "The row is gone, and the letter lacks a column or has one that cannot be restored. Supply it with --set, or discard the letter."),
    ROW_AMBIGUOUS("Several rows match the letter. Delete the surplus rows."),
    STILL_INVALID(
            "The id or key is blank, or the aggregate type has no valid topic. Correct it with --set, or change the router's options."),
    ROW_REJECTED(
            "A constraint rejects the row, or the row changed during the redrive. Correct it with --set, and rerun."),
    SHARED_OUTBOX(
            "The event is already in its topic, but another pipeline of this outbox may still lack it. Redrive it there if so, then discard this letter with --all-pipelines.");

    public final String advice;

    RedriveOutcome(String advice) {
        this.advice = advice;
    }
}
