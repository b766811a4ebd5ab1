package io.outboxcdc.router.internal.smt.route;

/** The result of an attempt to record an event's row as kept, which exempts it from retention. */
public enum RowProtection {
    KEPT("its row is kept"),
    /** The table has no kept rows, or the task has no connection to PostgreSQL. */
    UNSUPPORTED("this task cannot record the table's rows as kept"),
    NO_ROW("a logical message has no row"),
    ROW_MISSING("the table has no row with its id"),
    REFUSED("PostgreSQL refused to record its row as kept, which needs the primary and outboxctl schema apply");

    /** A clause for an error message. */
    final String clause;

    RowProtection(String clause) {
        this.clause = clause;
    }
}
