package io.outboxcdc.monitor.alert;

import io.outboxcdc.monitor.delivery.Destination;

/** A destination for alerts. */
public interface Receiver extends Destination<Alert> {}
