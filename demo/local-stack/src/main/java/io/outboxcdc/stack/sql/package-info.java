/**
 * Applies the SQL scripts of the outbox over JDBC, and checks a database before a connector is deployed.
 *
 * <p>Depends on {@link java.sql.Connection} and the PostgreSQL driver only, not on the rest of the local stack.
 */
@NullMarked
package io.outboxcdc.stack.sql;

import org.jspecify.annotations.NullMarked;
