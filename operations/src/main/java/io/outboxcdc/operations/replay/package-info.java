/** Reinserts outbox rows in their original order. */
@NullMarked
package io.outboxcdc.operations.replay;

import org.jspecify.annotations.NullMarked;
