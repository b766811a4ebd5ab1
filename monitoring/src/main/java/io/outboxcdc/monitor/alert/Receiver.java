package io.outboxcdc.monitor.alert;

import io.outboxcdc.monitor.internal.delivery.Destination;

/** A destination for alerts. */
public interface Receiver extends Destination<Alert> {}
