package io.outboxcdc.operations.redrive;

/**
 * The operator's choices for a redrive.
 *
 * @param rebuild whether to rebuild deleted rows from their letters
 * @param outOfOrder whether consumers tolerate a late event
 */
public record RedriveOptions(Corrections corrections, boolean rebuild, boolean outOfOrder) {}
