/**
 * Dead letters in Kafka, and the journal in PostgreSQL that records which of them are resolved.
 *
 * @deprecated meant for this project's programs only; use {@code outboxctl} or the monitor's HTTP API
 */
@NullMarked
package io.outboxcdc.admin.deadletter;

import org.jspecify.annotations.NullMarked;
