/**
 * The state of consumers' inboxes.
 *
 * @deprecated meant for this project's programs only; use {@code outboxctl} or the monitor's HTTP API
 */
@NullMarked
package io.outboxcdc.admin.inbox;

import org.jspecify.annotations.NullMarked;
