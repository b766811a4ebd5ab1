package io.outboxcdc.router.internal.smt.decode;

import org.apache.kafka.connect.connector.ConnectRecord;

import java.util.List;
import java.util.Optional;

/** What the router knows about the database that its records come from. By default it knows nothing. */
public interface SourceCatalog {

    SourceCatalog UNKNOWN = new SourceCatalog() {};

    /** The current columns of the record's table; empty if the router has no access to that database. */
    default Optional<CurrentColumns> columns(ConnectRecord<?> record, TableName table) {
        return Optional.empty();
    }

    /** A connector's {@code signal.data.collection}. Debezium captures those tables even if they are not included. */
    default Optional<List<String>> signalTables(String topicPrefix) {
        return Optional.empty();
    }
}
