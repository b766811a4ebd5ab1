package io.outboxcdc.router.internal.connector.continuity;

import java.sql.SQLException;
import java.util.Optional;

/** The outline of what a slot holds, in commit order. It is read on demand, because decoding can take long. */
@FunctionalInterface
interface SlotOutline {

    /** Returns the next transaction boundary. Empty once the slot is known to hold nothing more before {@code upTo}. */
    Optional<Mark> next(long upTo) throws SQLException;

    sealed interface Mark {}

    /** {@code commitStart} is where the transaction's commit record begins. */
    record Begin(long commitStart, long transaction, long commitMicros) implements Mark {}

    /** The end of a commit, or of a message outside a transaction. */
    record End(long position) implements Mark {}
}
