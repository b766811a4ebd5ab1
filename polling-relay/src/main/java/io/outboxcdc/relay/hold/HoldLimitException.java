package io.outboxcdc.relay.hold;

import java.sql.SQLException;

/** A dead letter would raise the number of held aggregates above {@code hold.max.aggregates}. */
public final class HoldLimitException extends SQLException {

    private static final long serialVersionUID = 1;

    HoldLimitException(String event, int limit) {
        super("HOLD_LIMIT: event " + event + " is invalid, and " + limit
                + " aggregates are already held. The shard stops before it,"
                + " and loses nothing. Raise router.hold.max.aggregates, then redrive or discard the dead letters.");
    }
}
