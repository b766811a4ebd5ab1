/** What the delivery of alerts and of incidents has in common. */
@NullMarked
package io.outboxcdc.monitor.internal.delivery;

import org.jspecify.annotations.NullMarked;
