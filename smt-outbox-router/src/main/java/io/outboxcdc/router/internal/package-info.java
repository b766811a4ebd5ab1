/**
 * The implementation of the plugin, which the public classes only adapt. Internal: may change in any release.
 *
 * <ul>
 *   <li>{@code smt} decides what becomes of a record, and {@code metrics} counts the results.
 *   <li>{@code connector} extends Debezium's PostgreSQL task. It meets the SMT only in {@code link}.
 *   <li>{@code kafka} has the requests to the brokers that the connector and the relay share.
 *   <li>{@code binlog} guards Debezium's MySQL and MariaDB tasks.
 *   <li>{@code upstream} lists the private members of Connect and Debezium that {@code connector} and {@code binlog} use.
 * </ul>
 */
@NullMarked
package io.outboxcdc.router.internal;

import org.jspecify.annotations.NullMarked;
