package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.change.ChangeRecords;
import io.outboxcdc.relay.config.Configuration;
import io.outboxcdc.relay.database.OutboxLayout;
import io.outboxcdc.relay.database.ShardTable;
import io.outboxcdc.relay.publish.AtLeastOncePublisher;
import io.outboxcdc.relay.publish.ClusterCheck;
import io.outboxcdc.relay.publish.EventRecords;
import io.outboxcdc.relay.publish.Publisher;
import io.outboxcdc.relay.publish.ShardPublisher;
import io.outboxcdc.relay.publish.TopicWatch;
import io.outboxcdc.relay.publish.Topics;
import io.outboxcdc.relay.publish.TransactionCheck;
import io.outboxcdc.relay.serve.Counts;
import io.outboxcdc.sql.TableName;
import org.apache.kafka.clients.admin.Admin;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The state that all shards of an instance share.
 *
 * @param layout the layout at startup; column types may have changed since
 * @param installation see {@link ShardTable#installation}
 */
public record RelayContext(
        Configuration configuration,
        OutboxLayout layout,
        String installation,
        Admin admin,
        Topics topics,
        ClusterCheck cluster,
        TopicWatch topicWatch,
        TransactionCheck transactions,
        Counts counts) {

    Connection connect() throws SQLException {
        return configuration.database().connect();
    }

    TableName table() {
        return layout.table();
    }

    /** Rereads the layout, so that an altered column is not read with its former type. */
    OutboxLayout rereadLayout(Connection connection) throws SQLException {
        List<String> problems = new ArrayList<>();
        OutboxLayout current = OutboxLayout.read(connection, table(), configuration.columns(), problems)
                .orElseThrow(() -> new SQLException("The outbox was altered: " + String.join("; ", problems)));
        if (current.shards() != layout.shards()) {
            throw new SQLException("The number of shards has changed since this instance started");
        }
        return current;
    }

    /** Starts a shard's producer. A transactional one fences all earlier ones. The caller must close it. */
    Publisher startPublisher(int shard) {
        String id = configuration.name() + "-relay-" + (installation.isEmpty() ? "" : installation + "-") + shard;
        String position = configuration.topics().position();
        return transactions.decide()
                ? new ShardPublisher(configuration.kafka(), admin, id, position)
                : new AtLeastOncePublisher(configuration.kafka(), admin, id, position);
    }

    /** Creates the record converter for an outbox with this layout. */
    public static EventRecords records(Configuration configuration, OutboxLayout layout, Map<String, String> router) {
        return new EventRecords(
                new ChangeRecords(
                        layout.columns(),
                        configuration.sourceName(),
                        layout.database(),
                        layout.server(),
                        layout.table()),
                router);
    }
}
