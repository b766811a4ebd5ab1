/**
 * A pipeline as its connector's configuration describes it. No I/O, and no dependency on Debezium or the router.
 *
 * @deprecated meant for this project's programs only; use {@code outboxctl} or the monitor's HTTP API
 */
@NullMarked
package io.outboxcdc.admin.model;

import org.jspecify.annotations.NullMarked;
