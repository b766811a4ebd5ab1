/** Advances, drops, recreates and recovers replication slots. */
@NullMarked
package io.outboxcdc.operations.slot;

import org.jspecify.annotations.NullMarked;
