/**
 * Reads the broker and topic settings that affect a pipeline.
 *
 * <p><b>Deprecated:</b> this package is for the project's own programs. Use {@code outboxctl} or the monitor's HTTP API.
 */
@NullMarked
package io.outboxcdc.admin.kafka;

import org.jspecify.annotations.NullMarked;
