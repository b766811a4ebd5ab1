/** Recovery lists: the keys of the rows that a connector's task publishes before it streams from a new slot. */
@NullMarked
package io.outboxcdc.operations.recovery.listing;

import org.jspecify.annotations.NullMarked;
