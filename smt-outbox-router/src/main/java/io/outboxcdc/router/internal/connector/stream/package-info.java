/** Wraps Debezium's replication connection, to read its keepalives and to close it while the task cannot take more. */
@NullMarked
package io.outboxcdc.router.internal.connector.stream;

import org.jspecify.annotations.NullMarked;
