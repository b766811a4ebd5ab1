package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.change.ChangeRecords;
import io.outboxcdc.relay.config.Configuration;
import io.outboxcdc.relay.database.OutboxLayout;
import io.outboxcdc.relay.publish.EventRecords;
import io.outboxcdc.relay.publish.Topics;
import io.outboxcdc.relay.serve.Counts;
import io.outboxcdc.sql.TableName;

import java.time.Clock;
import java.util.Map;

/**
 * What all shards of an instance share.
 *
 * @param layout as it was when the instance was started: columns may have other types by now
 */
public record RelayContext(
        Configuration configuration, OutboxLayout layout, Topics topics, Counts counts, Clock clock) {

    TableName table() {
        return layout.table();
    }

    /** For the rows of an outbox with this layout. */
    public static EventRecords records(Configuration configuration, OutboxLayout layout, Map<String, String> router) {
        return new EventRecords(
                new ChangeRecords(layout.columns(), configuration.sourceName(), layout.database(), layout.table()),
                router);
    }
}
