/** Decides which connectors of a Connect cluster read a database, for the monitor and every command. */
@NullMarked
package io.outboxcdc.health.internal.binding;

import org.jspecify.annotations.NullMarked;
