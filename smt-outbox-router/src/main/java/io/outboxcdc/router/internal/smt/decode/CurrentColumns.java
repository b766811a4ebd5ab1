package io.outboxcdc.router.internal.smt.decode;

import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A table's columns in the database's catalog. They tell a row that predates a column from an option that names a wrong one.
 *
 * @param all each column, with the id of the transaction that last defined it
 * @param captured the columns that a row inserted now would arrive with
 * @param lsn the WAL position at which the catalog was read
 * @param droppedTypesOmitted whether the connector's settings make Debezium omit a column whose type was dropped
 */
public record CurrentColumns(Map<String, Integer> all, Set<String> captured, long lsn, boolean droppedTypesOmitted) {

    /** The columns that a row of this transaction had for certain. Transaction ids wrap around, as an int's difference does. */
    Set<String> olderThan(String transaction) {
        int id = (int) Long.parseLong(transaction);
        return all.keySet().stream()
                .filter(name -> id - all.getOrDefault(name, id) > 0)
                .collect(Collectors.toSet());
    }
}
