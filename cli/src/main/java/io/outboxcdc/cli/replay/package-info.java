/** Replays events by deleting and reinserting their rows, so that the connector reads them again. */
@NullMarked
package io.outboxcdc.cli.replay;

import org.jspecify.annotations.NullMarked;
