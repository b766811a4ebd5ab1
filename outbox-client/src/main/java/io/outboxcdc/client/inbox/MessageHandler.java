package io.outboxcdc.client.inbox;

import java.sql.Connection;

/**
 * Applies the effect of a message. Writes on the connection take effect once per message and consumer. Other effects,
 * such as HTTP calls, can repeat after a failure.
 *
 * <p>Can be called concurrently for different keys, but never for the same key.
 */
@FunctionalInterface
public interface MessageHandler {

    /**
     * Handles a message that this consumer has not handled before.
     *
     * @param connection in the transaction of the claim; do not commit, roll back or close it
     * @throws Exception to roll back the effect and retry the message later
     */
    void handle(Connection connection, InboxMessage message) throws Exception;
}
