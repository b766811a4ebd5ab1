/** Sums up a sample by pipeline stage, for the page and {@code outboxctl status}. */
@NullMarked
package io.outboxcdc.admin.internal.health;

import org.jspecify.annotations.NullMarked;
