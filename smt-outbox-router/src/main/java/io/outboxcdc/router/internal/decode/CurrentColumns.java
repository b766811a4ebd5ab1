package io.outboxcdc.router.internal.decode;

import org.apache.kafka.connect.connector.ConnectRecord;

import java.util.Optional;
import java.util.Set;

/**
 * A table's columns in the database's catalog. They tell a row that predates a column from an option that names a wrong one.
 *
 * @param captured the columns that a row inserted now would arrive with
 * @param lsn the WAL position at which the catalog was read
 */
public record CurrentColumns(Set<String> all, Set<String> captured, long lsn) {

    @FunctionalInterface
    public interface Lookup {
        /** Empty if the router has no access to the database that the record came from. */
        Optional<CurrentColumns> find(ConnectRecord<?> record, TableName table);
    }
}
