/**
 * The state of consumers' inboxes.
 *
 * <p><b>Deprecated:</b> this package is for the project's own programs. Use {@code outboxctl} or the monitor's HTTP API.
 */
@NullMarked
package io.outboxcdc.admin.inbox;

import org.jspecify.annotations.NullMarked;
