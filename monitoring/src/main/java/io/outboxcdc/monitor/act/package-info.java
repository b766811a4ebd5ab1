/** The monitor's automatic actions. None can lose an event: only an operator advances or drops a slot. */
@NullMarked
package io.outboxcdc.monitor.act;

import org.jspecify.annotations.NullMarked;
