/**
 * Pure checks from a pipeline and its facts to findings. Start at {@link io.outboxcdc.admin.check.Checks}.
 *
 * @deprecated meant for this project's programs only; use {@code outboxctl} or the monitor's HTTP API
 */
@NullMarked
package io.outboxcdc.admin.check;

import org.jspecify.annotations.NullMarked;
