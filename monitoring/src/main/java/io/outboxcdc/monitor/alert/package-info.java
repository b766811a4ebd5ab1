/** Evaluates the alert rules and sends the alerts. The Prometheus rule file is generated from the same rules. */
@NullMarked
package io.outboxcdc.monitor.alert;

import org.jspecify.annotations.NullMarked;
