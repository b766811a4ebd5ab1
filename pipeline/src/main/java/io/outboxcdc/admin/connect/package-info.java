/**
 * The Kafka Connect REST API, and what its task traces mean.
 *
 * <p><b>Deprecated:</b> this package is for the project's own programs. Use {@code outboxctl} or the monitor's HTTP API.
 */
@NullMarked
package io.outboxcdc.admin.connect;

import org.jspecify.annotations.NullMarked;
