/**
 * The Kafka Connect REST API, and what its task traces mean.
 *
 * @deprecated meant for this project's programs only; use {@code outboxctl} or the monitor's HTTP API
 */
@NullMarked
package io.outboxcdc.admin.connect;

import org.jspecify.annotations.NullMarked;
