package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.change.ChangeRecords;
import io.outboxcdc.relay.config.Configuration;
import io.outboxcdc.relay.database.OutboxLayout;
import io.outboxcdc.relay.publish.ClusterCheck;
import io.outboxcdc.relay.publish.EventRecords;
import io.outboxcdc.relay.publish.Topics;
import io.outboxcdc.relay.serve.Counts;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;

/**
 * The state that all shards of an instance share.
 *
 * @param layout the layout at startup; column types may have changed since
 */
public record RelayContext(
        Configuration configuration, OutboxLayout layout, Topics topics, ClusterCheck cluster, Counts counts) {

    Connection connect() throws SQLException {
        return configuration.database().connect();
    }

    TableName table() {
        return layout.table();
    }

    /** Creates the record converter for an outbox with this layout. */
    public static EventRecords records(Configuration configuration, OutboxLayout layout, Map<String, String> router) {
        return new EventRecords(
                new ChangeRecords(layout.columns(), configuration.sourceName(), layout.database(), layout.table()),
                router);
    }
}
