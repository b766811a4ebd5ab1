/** The slot monitor. {@link io.outboxcdc.monitor.SlotMonitor} starts, runs and stops it. */
@NullMarked
package io.outboxcdc.monitor;

import org.jspecify.annotations.NullMarked;
