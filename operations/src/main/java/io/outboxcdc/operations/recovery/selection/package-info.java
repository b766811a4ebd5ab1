/**
 * Decides which rows a recovery publishes, and names the reason for every other one. Start at {@link
 * io.outboxcdc.operations.recovery.selection.Selection}. The package writes only temporary tables, whose names stay inside it.
 */
@NullMarked
package io.outboxcdc.operations.recovery.selection;

import org.jspecify.annotations.NullMarked;
