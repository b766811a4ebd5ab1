/** Sums up a sample by pipeline stage, for the page and {@code outboxctl status}. */
@NullMarked
package io.outboxcdc.health.internal.verdict;

import org.jspecify.annotations.NullMarked;
