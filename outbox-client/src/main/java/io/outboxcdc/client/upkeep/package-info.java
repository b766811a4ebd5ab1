/**
 * Outbox maintenance: creates, seals and drops partitions, and deletes expired rows. It calls the functions of {@code
 * sql/25_upkeep.sql} to {@code 27_maintain.sql}, and detaches partitions concurrently, which a function cannot do.
 * Needs only the JDK and a JDBC connection.
 */
@NullMarked
package io.outboxcdc.client.upkeep;

import org.jspecify.annotations.NullMarked;
