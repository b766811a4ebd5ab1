/** Reads and changes a replication slot, and estimates what a change would skip. */
@NullMarked
package io.outboxcdc.operations.slot;

import org.jspecify.annotations.NullMarked;
