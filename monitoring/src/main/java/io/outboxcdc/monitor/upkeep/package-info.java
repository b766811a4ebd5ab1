/** Schedules maintenance for outboxes and inboxes, with the same functions as {@code outboxctl maintain}. */
@NullMarked
package io.outboxcdc.monitor.upkeep;

import org.jspecify.annotations.NullMarked;
