/** The alert rules. The monitor, the Prometheus rule file and the health verdict all derive from them. */
@NullMarked
package io.outboxcdc.health.alert;

import org.jspecify.annotations.NullMarked;
