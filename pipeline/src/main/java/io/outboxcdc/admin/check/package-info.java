/**
 * Pure checks from a pipeline and its facts to findings. Start at {@link io.outboxcdc.admin.check.Checks}.
 *
 * <p><b>Deprecated:</b> this package is for the project's own programs. Use {@code outboxctl} or the monitor's HTTP API.
 */
@NullMarked
package io.outboxcdc.admin.check;

import org.jspecify.annotations.NullMarked;
