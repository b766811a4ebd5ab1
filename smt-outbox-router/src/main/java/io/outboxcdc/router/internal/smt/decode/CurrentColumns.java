package io.outboxcdc.router.internal.smt.decode;

import java.util.Set;

/**
 * A table's columns in the database's catalog. They tell a row that predates a column from an option that names a wrong one.
 *
 * @param captured the columns that a row inserted now would arrive with
 * @param lsn the WAL position at which the catalog was read
 * @param droppedTypesOmitted whether the connector's settings make Debezium omit a column whose type was dropped
 */
public record CurrentColumns(Set<String> all, Set<String> captured, long lsn, boolean droppedTypesOmitted) {}
