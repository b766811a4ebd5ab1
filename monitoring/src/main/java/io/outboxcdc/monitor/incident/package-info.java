/** Groups alerts into incidents, and decides when an incident notifies. It does no I/O. */
@NullMarked
package io.outboxcdc.monitor.incident;

import org.jspecify.annotations.NullMarked;
