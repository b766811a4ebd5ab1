package io.outboxcdc.delivery.ledger;

/** Gives meaning to the labels with which rows were added to a {@link Reconciliation}. */
public interface RowLabels {

    /** The label of a row that was added without one, and of findings about order or about records without a row. */
    int NONE = -1;

    /** Whether a record at this position counts for a row with this label. Otherwise it is ignored. */
    default boolean counts(int label, Position record) {
        return true;
    }

    /** Receives a finding, with the label and creation time of its row. If rows share an id, they are those of the oldest. */
    void take(Finding finding, int label, long createdAtMicros);
}
