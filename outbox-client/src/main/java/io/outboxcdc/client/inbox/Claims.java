package io.outboxcdc.client.inbox;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;

/** How an {@link Intake} claims messages: with or without recording their offsets. */
interface Claims {

    /** Claims messages in the caller's transaction, and runs {@code following} in the same round trip. Returns the new claims, in a modifiable set. */
    Set<Claim> claim(Connection connection, List<InboxMessage> messages, RoundTrip following) throws SQLException;

    /** Called after the transaction has committed. */
    default void committed(List<InboxMessage> messages) {}

    static Claims withoutOffsets(Inbox inbox) {
        return inbox::claimMessages;
    }
}
