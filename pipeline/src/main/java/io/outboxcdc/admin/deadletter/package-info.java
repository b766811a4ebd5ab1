/**
 * Dead letters in Kafka, and the journal in PostgreSQL that records which of them are resolved.
 *
 * <p><b>Deprecated:</b> this package is for the project's own programs. Use {@code outboxctl} or the monitor's HTTP API.
 */
@NullMarked
package io.outboxcdc.admin.deadletter;

import org.jspecify.annotations.NullMarked;
