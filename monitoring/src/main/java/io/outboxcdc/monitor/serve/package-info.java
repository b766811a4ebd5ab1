/** Serves the page, JSON, metrics and health endpoints from the last sample, without querying any source. */
@NullMarked
package io.outboxcdc.monitor.serve;

import org.jspecify.annotations.NullMarked;
