/**
 * Reads the broker and topic settings that affect a pipeline.
 *
 * @deprecated meant for this project's programs only; use {@code outboxctl} or the monitor's HTTP API
 */
@NullMarked
package io.outboxcdc.admin.kafka;

import org.jspecify.annotations.NullMarked;
