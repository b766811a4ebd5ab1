/** What the delivery of alerts and of incidents has in common. */
@NullMarked
package io.outboxcdc.monitor.delivery;

import org.jspecify.annotations.NullMarked;
