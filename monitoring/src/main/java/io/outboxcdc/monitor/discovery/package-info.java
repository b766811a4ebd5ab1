/** Finds the connectors of a configuration that names no slot, and remembers them. */
@NullMarked
package io.outboxcdc.monitor.discovery;

import org.jspecify.annotations.NullMarked;
