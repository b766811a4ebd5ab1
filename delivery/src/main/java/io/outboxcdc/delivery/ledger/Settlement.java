package io.outboxcdc.delivery.ledger;

/**
 * How complete the inputs of a {@link Reconciliation} are.
 *
 * @param settledUntilMicros a row created up to this time, in epoch microseconds, should have been received
 * @param everyRow whether the whole table was read, so that a record without a row means that the row was deleted
 */
public record Settlement(long settledUntilMicros, boolean everyRow) {

    /** All rows were read, and no more records can arrive. */
    public static final Settlement FINAL = new Settlement(Long.MAX_VALUE, true);

    /** Classifies a row for which no record was received. */
    Finding.Kind ofUnseen(CommittedEvent event) {
        if (event.createdAtMicros() > settledUntilMicros) {
            return Finding.Kind.ON_THE_WAY;
        }
        return event.retained() ? Finding.Kind.LOST : Finding.Kind.NOT_RETAINED;
    }
}
