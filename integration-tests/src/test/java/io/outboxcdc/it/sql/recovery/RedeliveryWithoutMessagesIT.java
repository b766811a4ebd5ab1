package io.outboxcdc.it.sql.recovery;

/** The same cases for {@code OutboxConnector}, where a replay finds the end of the slot by a keepalive instead of a logical message. */
class RedeliveryWithoutMessagesIT extends RedeliveryBesideWritersIT {

    @Override
    public String connectorClass() {
        return "io.outboxcdc.router.OutboxConnector";
    }
}
