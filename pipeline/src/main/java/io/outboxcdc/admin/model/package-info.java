/**
 * A pipeline as its connector's configuration describes it. No I/O, and no dependency on Debezium or the router.
 *
 * <p><b>Deprecated:</b> this package is for the project's own programs. Use {@code outboxctl} or the monitor's HTTP API.
 */
@NullMarked
package io.outboxcdc.admin.model;

import org.jspecify.annotations.NullMarked;
