/** Redrives and discards dead letters. */
@NullMarked
package io.outboxcdc.operations.redrive;

import org.jspecify.annotations.NullMarked;
